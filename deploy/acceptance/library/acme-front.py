"""An HTTPS proxy on loopback that leads to one server, whatever host a client names. For acme-years.sh.

Usage: acme-front.py HOST:PORT SERVER_HOST:PORT [NAME ROOT_FILE IDENTITY_FILE]
With the last three it ends the client's TLS with that identity, and verifies the server as NAME by its own clock.
"""
import asyncio
import ssl
import sys

listen, server, *tls = sys.argv[1:]


async def copy(reader, writer):
    try:
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()
    finally:
        writer.close()


async def serve(reader, writer):
    await reader.readuntil(b"\r\n\r\n")
    verified = {"server_hostname": tls[0], "ssl": ssl.create_default_context(cafile=tls[1])} if tls else {}
    server_reader, server_writer = await asyncio.open_connection(*server.split(":"), **verified)
    writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
    if tls:
        own = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        own.load_cert_chain(tls[2])
        await writer.start_tls(own)
    await asyncio.gather(copy(reader, server_writer), copy(server_reader, writer), return_exceptions=True)


async def main():
    await (await asyncio.start_server(serve, *listen.split(":"))).serve_forever()


asyncio.run(main())
