# SPDX-License-Identifier: GPL-2.0-or-later
"""serve DIRECTORY: the server of program_http.sh. A held request adds a line to DIRECTORY/NAME and
continues when DIRECTORY/NAME.go exists.
URL: a WebSocket client, which prints the echo of a message and stays until the connection ends."""
import asyncio
import hashlib
import sys
from pathlib import Path

from aiohttp import ClientSession, web


async def hold(name):
    with open(Path(sys.argv[2], name), "a", encoding="ascii") as seen:
        seen.write("seen\n")
    while not Path(sys.argv[2], name + ".go").exists():
        await asyncio.sleep(0.1)


async def handle(request):
    kind, _, name = request.path[1:].partition("/")
    if kind == "socket":
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        async for message in socket:
            await socket.send_str(message.data.upper())
        return socket
    if kind == "stream":
        response = web.StreamResponse()
        await response.prepare(request)
        await response.write(b"first ")
        await hold(name)
        await response.write(b"second")
        return response
    if kind == "hold":
        await hold(name)
        return web.Response(text=name)
    if kind == "file":
        if request.method == "PUT":
            Path(name).write_bytes(await request.read())
        return web.FileResponse(name)
    if kind == "digest":
        digest = hashlib.md5()
        async for data in request.content.iter_any():
            digest.update(data)
        return web.Response(text=digest.hexdigest())
    fields = [request.headers[field] for field in ("Host", "Origin", "X-Forwarded-For")]
    fields += request.headers.getall("X-Forwarded-Host", [])
    return web.Response(text=" ".join([request.method, request.raw_path, *fields]))


async def client(url):
    async with ClientSession() as session, session.ws_connect(url) as socket:
        await socket.send_str("echo")
        async for message in socket:
            print(message.data, flush=True)


if sys.argv[1] == "serve":
    app = web.Application(client_max_size=1 << 24)
    app.router.add_route("*", "/{path:.*}", handle)
    web.run_app(app, port=80, shutdown_timeout=0.1)
else:
    asyncio.run(client(sys.argv[1]))
