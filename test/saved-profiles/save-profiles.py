#!/usr/bin/python3
"""Does with the host's libnetplan what a NetworkManager does that is linked with it. Debian's is not.

save-profiles                      saves each profile, as Ubuntu does after `nmcli connection modify`
save-profiles ID PROPERTY VALUE    saves that of one definition, with a new value
save-profiles --anew               first deletes all of netplan's files, as Raspberry Pi OS 13 does at each start
"""

import ctypes
import ctypes.util
import subprocess
import sys
from pathlib import Path

PROFILES = Path("/run/NetworkManager/system-connections")
SOURCES = [Path("/etc/netplan"), Path("/run/netplan")]
GENERATORS = [Path("/usr/libexec/netplan/generate"), Path("/lib/netplan/generate")]

netplan = ctypes.CDLL(ctypes.util.find_library("netplan"))


def main(words):
    is_anew = words == ["--anew"]
    name, *change = ["*"] if is_anew or not words else words
    generate()
    keyfiles = sorted(PROFILES.glob(f"netplan-{name}.nmconnection"))
    if not keyfiles:
        sys.exit(f"netplan has generated no profile for {name}")
    if is_anew:
        for source in [file for folder in SOURCES for file in folder.glob("*.yaml")]:
            source.unlink()
    for keyfile in keyfiles:
        save(keyfile, change)
    generate()


def generate():
    subprocess.run([next(path for path in GENERATORS if path.exists())], check=True)


def save(keyfile, change):
    """NetworkManager's own writer makes the text. libnetplan takes the definition's ID from the keyfile's path."""
    modify = ["nmcli", "--offline", "connection", "modify", *change]
    keyfile.write_bytes(subprocess.check_output(modify, input=keyfile.read_bytes()))
    parser, state = call("parser_new"), call("state_new")
    require("parser_load_keyfile", parser, bytes(keyfile))
    require("state_import_parser_results", state, parser)
    iterator = ctypes.create_string_buffer(64)
    call("state_iterator_init", state, iterator)
    require("netdef_write_yaml", state, call("state_iterator_next", iterator), None)


def call(name, *arguments):
    function = getattr(netplan, f"netplan_{name}")
    function.restype = ctypes.c_void_p
    return ctypes.c_void_p(function(*arguments))


def require(name, *arguments):
    if not getattr(netplan, f"netplan_{name}")(*arguments, None):
        sys.exit(f"netplan_{name} failed")


main(sys.argv[1:])
