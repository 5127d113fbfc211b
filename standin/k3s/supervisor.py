"""The port of a server that agents dial. An agent sends one line, its lease or `null`, and hears all leases from then on, a line each time."""
import json
import ssl

import process

HEARTBEAT_SECONDS = 5


def serve(node, store):
    path = f"{node.data}/server/tls/serving-kube-apiserver"
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{path}.crt", f"{path}.key")

    def accept(listener):
        while True:
            process.background(answer, context, listener.accept()[0], store)

    for port in {6443, node.port}:
        process.background(accept, node.listen(port))


def answer(context, plain, store):
    plain.settimeout(3 * HEARTBEAT_SECONDS)
    try:
        with plain, context.wrap_socket(plain, server_side=True) as peer:
            line = peer.makefile("rb").readline(4096)
            if line.startswith(b"GET "):
                is_ping = line.startswith(b"GET /ping ")
                status, body = (b"200 OK", b"pong") if is_ping else (b"404 Not Found", b"none")
                peer.sendall(b"HTTP/1.0 %s\r\nContent-Length: 4\r\n\r\n%s" % (status, body))
                return
            lease = json.loads(line)
            if lease is not None:
                store.publish(lease)
            for leases in store.leases.follow(HEARTBEAT_SECONDS):
                peer.sendall(json.dumps({"backend": store.backend, "leases": leases}).encode() + b"\n")
    except (OSError, ValueError):
        # An agent has gone, or somebody only wanted to know whether the port is open.
        pass
