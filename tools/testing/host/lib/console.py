# SPDX-License-Identifier: GPL-2.0-or-later
"""Drive the web console in Chromium for console.sh: console.py HOST GRID-DIRECTORY GRID-SCRIPT."""
import os
import re
import subprocess
import sys
import time
from pathlib import Path

from selenium import webdriver
from selenium.common.exceptions import WebDriverException
from selenium.webdriver.chrome.service import Service

HOST, GRID, SCRIPT = sys.argv[1:]
URL = f"https://{HOST}:9501"
MARKUP = "<img/src=x/onerror=alert(1)>"
PATIENCE_S = 120


def xosctl(*words, node=0, stdin=None):
    command = [f"{os.environ['XOS_BIN']}/xosctl", "-r", f"{GRID}/{node}/run", *words]
    return subprocess.run(command, input=stdin, text=True, capture_output=True).returncode == 0


def grid(*words):
    subprocess.run([SCRIPT, *words, "--dir", GRID], stdout=subprocess.DEVNULL, check=True)


def start_browser():
    options = webdriver.ChromeOptions()
    for flag in ("headless", "no-sandbox", "disable-gpu", "disable-dev-shm-usage",
                 "no-proxy-server", "disable-background-networking", "disable-component-update",
                 "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*", "window-size=1240,1300",
                 f"user-data-dir={os.environ['XOS_TMP']}/profile"):
        options.add_argument("--" + flag)
    # Stands in for the user who confirms the client certificate.
    options.add_experimental_option("prefs", {
        "profile.content_settings.exceptions.auto_select_certificate":
            {f"{URL},*": {"setting": {"filters": [{}]}}}})
    options.set_capability("acceptInsecureCerts", False)
    options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
    return webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)


def text(selector):
    return browser.execute_script(
        "const e = document.querySelector(arguments[0]);"
        "return e?.checkVisibility() ? e.innerText : ''", selector)


def check(description, good, seen=""):
    print("ok" if good else "not ok", description, flush=True)
    if not good:
        print("#", repr(seen)[:1000])
    return good


def shows(description, selector, pattern, step=lambda: None):
    """Wait until an element matches; step() runs before each look."""
    end, seen = time.monotonic() + PATIENCE_S, ""
    while time.monotonic() < end:
        try:
            step()
            seen = text(selector)
        except WebDriverException as error:
            seen = error.msg
        if re.search(pattern, seen, re.S):
            return check(description, True)
        time.sleep(0.5)
    return check(description, False, seen or text("body"))


def load(count=1):
    xosctl("-b", "-", stdin="".join(f"key put k{i} v\nkey get k{i}\n" for i in range(count)))


def query(words):
    box = browser.find_element("id", "query")
    box.clear()
    box.send_keys(words + "\n")
    end = time.monotonic() + 30
    while text("#machines").startswith("Running") and time.monotonic() < end:
        time.sleep(0.2)


def screenshot(path):
    for second in range(20):
        load(30 + 10 * (second // 3 % 4))
        time.sleep(0.3)
    browser.set_window_size(1240, browser.execute_script("return document.body.offsetHeight") + 150)
    browser.save_screenshot(path)


def in_view(selector):
    """Is each of these elements wholly inside the window's width and its own section?"""
    return browser.execute_script(
        "const all = [...document.querySelectorAll(arguments[0])];"
        "return all.length && all.every(e => e.getBoundingClientRect().right <="
        " Math.min(innerWidth, e.closest('section').getBoundingClientRect().right))", selector)


def layout():
    for width in (360, 1240):
        browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": width, "height": 700, "deviceScaleFactor": 1, "mobile": False})
        check(f"long names leave the states in view at a width of {width}",
              in_view("#vnodes td, #nodes th + td, #topic-list td:nth-child(2)"))


def main():
    if not shows("Chromium verifies a joined node", "h1", "^Grid ", lambda: browser.get(URL)):
        return
    browser.execute_script("window.sameDocument = true")
    shows("all nodes are listed with load, disk and certificate", "#nodes",
          r"(m\d\s+serving.*?on \d+ core.*?[GT]iB\s+\d+ days.*?){3}")
    shows("a virtual node of another machine is listed", "#vnodes", r"counter\s+m0\s+m0: leader")
    shows("each of 18 has its state", "#vnodes", r"(m0: leader.*){18}")
    shows("the throughput graph follows the load", "#rate-commits", r"[1-9].*/s", load)
    shows("so does the latency graph", "#p99-commits", r"\d ms", load)
    shows("topics are listed", "#topic-list", r"news\s+no readers\s+\d+",
          lambda: xosctl("topic", "publish", "news", "hello"))
    small = "small" * 30
    xosctl("-b", "-", stdin="".join(f"topic publish t{i // 2} m\n" for i in range(104)))
    xosctl("topic", "publish", small, "hello")
    xosctl("topic", "fetch", small, "mailer")
    shows("the smallest comes first if it has a backlog", "#topic-list tbody tr",
          small + r"\s+1 in mailer")
    layout()
    claim = "rack == r0 limit 1 claim 2h as render take cores = 1, memory = 2MiB"
    shows("claims are listed", "#claim-list",
          r"render\s+\S+\s+m0\s+cores 1, memory 2 MiB\s+[\d.]+ h",
          lambda: xosctl("select", claim))
    shows("a wrong query is explained", "#machines", "column", lambda: query("cores >"))
    shows("a query finds machines", "#machines", r"1 found.*m1\s+\S+\s+r1\s+[\d.]+ [GT]iB",
          lambda: query("rack == r1 show rack, memory"))

    browser.execute_script(
        "getSelection().selectAllChildren(document.querySelector('#vnodes th a'))")
    grid("kill", "2")
    shows("a dead node appears under problems, although text is selected", "#problems",
          r"machine m2 .* is down")
    check("the selection remains",
          browser.execute_script("return `${getSelection()}`") == "counter")
    shows("the problem links to the machine", "#problems a[href='/machine/m2']", "m2")
    shows("with its consequence below it", "#problems li", "2 of 3 replicas")
    shows("with the range that lacks a replica", "#ranges", r"2 of 3\s+available")
    if os.environ.get("XOS_SCREENSHOT"):
        screenshot(os.environ["XOS_SCREENSHOT"])

    conf = Path(GRID, "2/xosd.conf")
    conf.write_text(conf.read_text().replace("rack = r2", f"rack = {MARKUP}"))
    grid("start", "2")
    shows("markup in a name stays text", "#nodes", re.escape(MARKUP))
    shows("also in a topic", "#topic-list", re.escape(MARKUP),
          lambda: xosctl("topic", "publish", MARKUP, "hello"))
    check("and makes no element", not browser.find_elements("css selector", "img"))
    loaded = browser.execute_script(
        "return performance.getEntriesByType('resource').map(e => e.name)")
    check("nothing is loaded from elsewhere",
          loaded and all(u.startswith(URL) for u in loaded), loaded)
    check("the page was never reloaded", browser.execute_script("return window.sameDocument"))
    browser.execute_script("document.querySelector('#nodes a[href$=m2]').click()")
    shows("a link leads to the page of a machine", "#facts", re.escape(MARKUP))
    shows("with its ports", "#ports", r"http.tls-port\s+\S+:9502\s+open")
    shows("and its events", "#events", "machine m2 is up")
    errors = [e for e in browser.get_log("browser") if e["source"] != "network"]
    check("no script or policy error", not errors, errors)
    grid("kill", "1")
    shows("the page says when its node is gone", "#stale", "out of date")
    check("also when it is scrolled", browser.execute_script(
        "document.querySelector('footer').style.height = '200vh'; scrollTo(0, 1000);"
        "return scrollY && document.getElementById('stale').getBoundingClientRect().top >= 0"))
    check("and no longer claims to know the state", not text("header .state"))


browser = start_browser()
try:
    main()
finally:
    browser.quit()
