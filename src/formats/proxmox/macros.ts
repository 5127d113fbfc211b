import { icmpTests, unreadTest } from "#formats/netfilter/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";

/** The ports of pve-firewall's macros, by name. */
const PORTS: Readonly<Record<string, string>> = {
  tcp: `amanda=10080 auth=113 bgp=179 bittorrent=6881:6889 bittorrent32=6881:6999 cvs=2401 daap=3689 distcc=3632 dns=53 finger=79 ftp=21
    git=9418 hkp=11371 http=80 https=443 imap=143 imaps=993 irc=6667 jetdirect=9100 ldap=389 ldaps=636 mail=25,465,587 mssql=1433
    munin=4949 mysql=3306 nntp=119 nntps=563 pop3=110 pop3s=995 postgresql=5432 pptp=1723 printer=515 rdate=37 rdp=3389 rndc=953 rsync=873
    sane=6566 smb=135,139,445 smtp=25 smtps=465 snmp=161 spamd=783 squid=3128 ssh=22 submission=587 svn=3690 syslog=514 telnet=23
    telnets=992 time=37 vnc=5900:5999 vncl=5500 web=80,443 webcache=8080 webmin=10000 whois=43 ceph=3300,6789,6800:7300`,
  udp: `amanda=10080 bittorrent=6881 bittorrent32=6881 daap=3689 dns=53 ipsecnat=500,4500 l2tp=1701 mdns=5353 ntp=123 openvpn=1194 rip=520
    smb=135,137:139,445 snmp=161:162 syslog=514 tftp=69 trcrt=33434:33524`,
  icmp: "ping=echo-request trcrt=echo-request",
};

/** The alternatives of a macro; one that is not in the table may be any port. */
export function expandMacro(name: string, family: Family): readonly string[] {
  const key = `${name.toLowerCase()}=`;
  if (family !== IPV4 && key === "neighbordiscovery=") return icmpTests(family, "133", "134", "135", "136");
  if (family !== IPV4 && key === "dhcpv6=") return ["-p udp --sport 546:547 --dport 546:547"];
  if (/^(?:gre|ipip|ospf|dhcpv6|neighbordiscovery)=$/.test(key)) return [];
  const tests = Object.entries(PORTS).flatMap(([protocol, table]) => {
    const ports = table
      .split(/\s+/)
      .find((entry) => entry.startsWith(key))
      ?.slice(key.length);
    if (ports === undefined) return [];
    return protocol === "icmp" ? icmpTests(family, ports) : [`-p ${protocol} --dport ${ports}`];
  });
  return tests.length > 0
    ? tests
    : [`! -p ${family === IPV4 ? "icmp" : "icmpv6"} ${unreadTest(`macro ${name}`)}`];
}
