"""The certificates of a server, where k3s keeps them (pkg/daemons/control/deps/deps.go)."""
import os
import re

from configuration import canonical
from process import log, output

# The lab makes them anew for each lab, and gives all its hosts the same.
AUTHORITY_KEYS = "/etc/pointsman-lab"
REQUEST = ("openssl", "req", "-x509", "-config", "/dev/null", "-days", "365")


def renew(node):
    """Makes a certificate anew only where it lacks a name. Then it has those of this start alone: an old address is dropped."""
    tls = f"{node.data}/server/tls"
    os.makedirs(f"{tls}/etcd", mode=0o700, exist_ok=True)
    given = ["localhost", "127.0.0.1", node.loopback, *node.ips, node.advertised, *node.all("tls-san")]
    names = list(dict.fromkeys(map(canonical, given)))
    wanted = [("serving-kube-apiserver", "server-ca", names)]
    if node.has_member:
        wanted += [
            ("etcd/client", "server-ca", []),
            ("etcd/server-client", "server-ca", names),
            ("etcd/peer-server-client", "peer-ca", names),
        ]
    for name, signer, its_names in wanted:
        if not covers(f"{tls}/{name}.crt", its_names):
            sign(f"{tls}/{name}", authority(f"{tls}/etcd", signer), its_names)


def covers(path, names):
    if not os.path.exists(path):
        return False
    if not names:
        return True
    text = output("openssl", "x509", "-in", path, "-noout", "-ext", "subjectAltName")
    return set(names) <= set(map(canonical, re.findall(r"(?:DNS|IP Address):([^,\s]+)", text)))


def authority(folder, name):
    """Each server signs its own copy; with one key and one subject they are one authority."""
    path, key = f"{folder}/{name}.crt", f"{AUTHORITY_KEYS}/{name}.key"
    if not os.path.exists(path):
        uses = ["basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign"]
        output(*REQUEST, "-key", key, "-subj", f"/CN=etcd-{name}", *extensions(uses), "-out", f"{path}.new")
        os.replace(f"{path}.new", path)
    return "-CA", path, "-CAkey", key


def sign(path, signer, names):
    typed = ",".join(f"IP:{name}" if re.fullmatch(r"[\d.]+|.*:.*", name) else f"DNS:{name}" for name in names)
    uses = ["extendedKeyUsage=clientAuth"]
    if names:
        uses = ["extendedKeyUsage=serverAuth,clientAuth", f"subjectAltName={typed}"]
    # A key stays, as in k3s.
    key = ["-key", f"{path}.key"]
    if not os.path.exists(f"{path}.crt"):
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-keyout", f"{path}.key"]
    subject = f"/CN={os.path.basename(path)}"
    output(*REQUEST, *signer, *key, "-subj", subject, *extensions(uses), "-out", f"{path}.new")
    os.replace(f"{path}.new", f"{path}.crt")
    log("info", f"certificate {path}.crt signed for {names}")


def extensions(uses):
    return [word for use in uses for word in ("-addext", use)]
