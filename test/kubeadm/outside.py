"""outside.py URL...: calls each URL four times a second for an hour at most, and prints lines like those of `client.py`."""
import os
import ssl
import sys
import threading
import time
from urllib.request import HTTPSHandler, ProxyHandler, build_opener

SECONDS = 3
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE
DIRECT = build_opener(ProxyHandler({}), HTTPSHandler(context=TLS))


def record(url):
    start = time.time()
    try:
        with DIRECT.open(url, timeout=SECONDS) as answer:
            result = "ok" if answer.read() else "WrongAnswer"
    except Exception as error:
        result = type(error).__name__
    os.write(1, f"{start * 1000:.0f} {url} {(time.time() - start) * 1000:.0f} {result}\n".encode())


for _ in range(4 * 3600):
    for each in sys.argv[1:]:
        threading.Thread(target=record, args=[each]).start()
    time.sleep(0.25)
