{
  networking.useDHCP = false;
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.51"; prefixLength = 24; } ];
}
