"""writer.py TLS-FOLDER [LOOPBACK]: writes 15 keys a second to this host's etcd member, on one kept connection, without waiting for answers.

Prints `OUTCOME KEY SENT ENDED` for each. It speaks as much HTTP/2 (RFC 9113) as a Put needs: an answer with a message is an acknowledgement.
"""
import os
import select
import socket
import ssl
import struct
import sys
import time

PACE_SECONDS = 1 / 15
PATIENCE_SECONDS = 20
DATA, HEADERS, RESET, SETTINGS, PING, GOAWAY, WINDOW = 0, 1, 3, 4, 6, 7, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4


def frame(kind, flags, stream, payload=b""):
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def counted(text):
    return bytes([len(text)]) + text.encode()


PUT = {":method": "POST", ":scheme": "https", ":authority": "127.0.0.1", ":path": "/etcdserverpb.KV/Put"}
PUT |= {"content-type": "application/grpc", "te": "trailers"}
PUT_HEADERS = b"".join(b"\0" + counted(name) + counted(value) for name, value in PUT.items())


def note(outcome, key, sent):
    os.write(1, f"{outcome} {key} {sent:.3f} {time.time():.3f}\n".encode())


def write_on(etcd, waiting):
    etcd.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + frame(WINDOW, 0, 0, struct.pack(">I", 2**30)))
    stream, due, received = 1, time.time(), b""
    while True:
        now = time.time()
        if now >= due:
            key = f"/writer/{os.uname().nodename}/{time.time_ns()}"
            message = b"\0" + struct.pack(">I", len(key) + 2) + b"\n" + counted(key)
            waiting[stream] = key, now
            etcd.sendall(frame(HEADERS, END_HEADERS, stream, PUT_HEADERS) + frame(DATA, END_STREAM, stream, message))
            stream, due = stream + 2, now + PACE_SECONDS
            for late in [each for each, (_, sent) in waiting.items() if now - sent > PATIENCE_SECONDS]:
                note("timeout", *waiting.pop(late))
        if select.select([etcd], [], [], max(0, due - time.time()))[0]:
            piece = etcd.recv(65536)
            if not piece:
                return
            received += piece
        while len(received) >= (end := 9 + int.from_bytes(received[:3], "big")):
            (kind, flags, of), payload, received = struct.unpack(">BBI", received[3:9]), received[9:end], received[end:]
            if kind == GOAWAY:
                return
            if kind in (SETTINGS, PING) and not flags & ACK:
                etcd.sendall(frame(kind, ACK, 0, payload if kind == PING else b""))
            elif of in waiting and kind == DATA and payload:
                note("acknowledged", *waiting.pop(of))
            elif of in waiting and (kind == RESET or (kind in (DATA, HEADERS) and flags & END_STREAM)):
                note("error", *waiting.pop(of))


def main(tls, loopback="127.0.0.1"):
    context = ssl.create_default_context(cafile=f"{tls}/server-ca.crt")
    context.load_cert_chain(f"{tls}/client.crt", f"{tls}/client.key")
    context.set_alpn_protocols(["h2"])
    while True:
        waiting, begun = {}, time.time()
        try:
            with socket.create_connection((loopback, 2379), timeout=1) as plain:
                plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                with context.wrap_socket(plain, server_hostname="127.0.0.1") as etcd:
                    begun = None
                    write_on(etcd, waiting)
        except OSError:
            if begun is not None:
                note("no-connection", "-", begun)
        for key, sent in waiting.values():
            note("closed", key, sent)
        time.sleep(PACE_SECONDS)


main(*sys.argv[1:])
