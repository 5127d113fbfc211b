"""who-has.py LINK ADDRESS...: broadcasts ARP requests, and prints each MAC address that answers within a second."""
import select
import socket
import sys
import time

ARP = 0x0806
REQUEST, REPLY = b"\0\1\x08\0\6\4\0\1", b"\0\1\x08\0\6\4\0\2"
link = sys.argv[1]
addresses = [socket.inet_aton(each) for each in sys.argv[2:]]
port = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ARP))
port.bind((link, ARP))
for address in addresses:
    # With no address of the sender, nobody learns anything from the request (RFC 5227).
    port.sendto(REQUEST + port.getsockname()[4] + bytes(10) + address, (link, ARP, 0, 0, b"\xff" * 6))
end = time.time() + 1
while select.select([port], [], [], max(0, end - time.time()))[0]:
    packet = port.recv(64)
    if packet.startswith(REPLY) and packet[14:18] in addresses:
        print(packet[8:14].hex(":"))
