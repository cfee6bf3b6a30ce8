# SPDX-License-Identifier: GPL-2.0-or-later
"""Stock Python applications against a grid: redis_apps.py SCENARIO [COMMAND THAT KILLS NODE 0].

REDIS_HOST is the grid's address. The workers of RQ and Celery import their jobs from this file.
"""
import os
import subprocess
import sys
import threading
import time

import redis
import redis.sentinel

HOST = os.environ["REDIS_HOST"]
PORTS = [8400, 8403, 8404, 8401, 8402]
JOBS = 30
PATIENCE = 90
# A broken connection, or TIMEOUT, TRYAGAIN and CLUSTERDOWN on a busy machine.
RETRYABLE = (redis.ConnectionError, redis.TimeoutError, redis.ResponseError)


def client(node, db=0):
    return redis.Redis(HOST, PORTS[node], db, socket_timeout=PATIENCE)


def wait_for(what, condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, "timed out waiting for " + what
        time.sleep(0.1)


def square(n):
    return n * n


def pipelines():
    a, b = client(0), client(1)
    a.flushdb()
    for transaction in (True, False):
        pipe = a.pipeline(transaction=transaction)
        for i in range(1500):
            pipe.set(f"k{i}", i)
        assert pipe.execute() == [True] * 1500
    assert len(set(b.scan_iter("k*", count=400))) == 1500
    # The client sends everything before it reads: 6 MB of requests, 12 MB of replies.
    a.set("page", "x" * 2000)
    pipe = a.pipeline(transaction=False)
    for _ in range(6000):
        pipe.echo("y" * 1000).get("page")
    assert len(pipe.execute()) == 12000


def django_cache():
    from django.conf import settings
    settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache",
                                           "LOCATION": f"redis://{HOST}:{PORTS[1]}/1"}})
    from django.core.cache import cache
    cache.clear()
    page = os.urandom(300_000)
    cache.set("page", page, 600)
    assert cache.get("page") == page and 0 < cache.ttl("page") <= 600
    cache.set_many({f"n{i}": i for i in range(300)})
    assert cache.get_many(["n1", "n299", "none"]) == {"n1": 1, "n299": 299}
    assert cache.incr("n7", 3) == 10 and not cache.add("n7", 0)
    assert cache.delete_pattern("n1?") == 10
    cache.clear()
    assert cache.get("page") is None


def celery_app():
    from celery import Celery
    app = Celery("apps", broker=f"redis://{HOST}:{PORTS[1]}/3",
                 backend=f"redis://{HOST}:{PORTS[2]}/4")
    app.conf.task_acks_late = True
    return app, app.task(name="square")(square)


def celery_worker():
    celery_app()[0].worker_main(["worker", "--pool=solo", "--loglevel=WARNING", "--without-mingle"])


def rq_worker():
    import rq
    rq.SimpleWorker(["default"], connection=client(2, 2)).work(logging_level="WARNING")


def queues(*kill):
    """Producers and workers use nodes 1 and 2, while a replica of every key dies."""
    import rq
    queue = rq.Queue(connection=client(1, 2))
    task = celery_app()[1]
    workers = [subprocess.Popen([sys.executable, __file__, name])
               for name in ("rq_worker", "celery_worker")]
    try:
        jobs, tasks = [], []
        for n in range(JOBS):
            jobs.append(queue.enqueue("redis_apps.square", n))
            tasks.append(task.delay(n))
            if n == JOBS // 2:
                wait_for("the workers", lambda: jobs[0].is_finished and tasks[0].ready())
                subprocess.run(kill, check=True)
        for n in range(JOBS):
            wait_for(f"job {n}", lambda: jobs[n].is_finished)
            assert jobs[n].result == n * n and tasks[n].get(PATIENCE) == n * n
    finally:
        for worker in workers:
            worker.kill()
            worker.wait()


def persist(action):
    deadline = time.monotonic() + PATIENCE
    while True:
        try:
            return action()
        except RETRYABLE:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.05)


def locks(*kill):
    """Sentinel clients take turns with a lock while the node of some of them dies."""
    inside, turns, done = [], [0, 0, 0], threading.Event()
    overlaps = []

    def contend(me):
        order = [(HOST, port) for port in (PORTS if me < 2 else PORTS[::-1])]
        r = redis.sentinel.Sentinel(order, socket_timeout=PATIENCE).master_for("mymaster")
        lock, token = r.lock("lock"), b"%d" % me
        while not done.is_set():
            # The reply to an earlier attempt may have been lost.
            if not persist(lambda: lock.do_acquire(token) or r.get("lock") == token):
                time.sleep(0.02)
                continue
            inside.append(me)
            time.sleep(0.01)
            if inside != [me]:
                overlaps.append(list(inside))
            inside.remove(me)
            turns[me] += 1
            try:
                persist(lambda: lock.do_release(token))
            except redis.exceptions.LockNotOwnedError:
                pass
            time.sleep(0.03)

    for me in range(3):
        threading.Thread(target=contend, args=(me,), daemon=True).start()
    wait_for("turns before the failure", lambda: min(turns) >= 3)
    subprocess.run(kill, check=True)
    before = max(turns)
    wait_for("turns after the failure", lambda: min(turns) >= before + 3)
    done.set()
    if overlaps:
        print("two holders:", overlaps)
        sys.exit(3)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
