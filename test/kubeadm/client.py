"""Sends four requests of each kind a second, each on a new connection, and logs `START KIND MILLISECONDS RESULT`."""
import os
import signal
import socket
import ssl
import threading
import time
from http.client import HTTPConnection, HTTPSConnection

SECONDS = int(open("/usr/local/lib/request-seconds").read())
WEB = "10.96.0.80"
TLS = ssl.create_default_context(cafile="/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")
QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0\3web\7default\3svc\7cluster\5local\0\0\1\0\1"
LOG = os.open("/log/requests.log", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)


def get(connection, path):
    connection.request("GET", path)
    body = connection.getresponse().read()
    connection.close()
    return body


def service():
    return get(HTTPConnection(WEB, timeout=SECONDS), "/").startswith(b"web-")


def big():
    return len(get(HTTPConnection(WEB, timeout=SECONDS), "/big")) == 30000


def dns():
    """One datagram, so that no retry hides a loss."""
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.settimeout(SECONDS)
        server.connect(("10.96.0.10", 53))
        server.send(QUERY)
        return socket.inet_aton(WEB) in server.recv(512)


def api():
    return b"gitVersion" in get(HTTPSConnection("10.96.0.1", timeout=SECONDS, context=TLS), "/version")


def record(request):
    start = time.time()
    try:
        result = "ok" if request() else "WrongAnswer"
    except Exception as error:
        result = type(error).__name__
    os.write(LOG, f"{start * 1000:.0f} {request.__name__} {(time.time() - start) * 1000:.0f} {result}\n".encode())


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
while True:
    for kind in service, big, dns, api:
        threading.Thread(target=record, args=[kind]).start()
    time.sleep(0.25)
