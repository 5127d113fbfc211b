"""Sends four requests of each kind a second, each on a new connection, and logs `START KIND MILLISECONDS RESULT`."""
import os
import signal
import socket
import ssl
import threading
import time
from http.client import HTTPConnection, HTTPSConnection

SECONDS = int(open("/usr/local/lib/request-seconds").read())
WEB = ["WEB_ADDRESSES"]
FAMILY, RECORD = (socket.AF_INET6, 28) if ":" in WEB[0] else (socket.AF_INET, 1)
TLS = ssl.create_default_context(cafile="/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")
QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0\3web\7default\3svc\7cluster\5local\0\0%c\0\1" % RECORD
LOG = os.open("/log/requests.log", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)


def get(connection, path):
    connection.request("GET", path)
    body = connection.getresponse().read()
    connection.close()
    return body


def service():
    return all(get(HTTPConnection(ip, 80, timeout=SECONDS), "/").startswith(b"web-") for ip in WEB)


def big():
    return all(len(get(HTTPConnection(ip, 80, timeout=SECONDS), "/big")) == 30000 for ip in WEB)


def dns():
    """One datagram, so that no retry hides a loss."""
    with socket.socket(FAMILY, socket.SOCK_DGRAM) as server:
        server.settimeout(SECONDS)
        server.connect(("10.96.0.10", 53))
        server.send(QUERY)
        return socket.inet_pton(FAMILY, WEB[0]) in server.recv(512)


def api():
    return b"gitVersion" in get(HTTPSConnection("10.96.0.1", 443, timeout=SECONDS, context=TLS), "/version")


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
