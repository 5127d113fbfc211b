/**
 * A script that masquerades a node's pods as flannel does. The stand-in for k3s has no such rules, so a plan from a snapshot rightly finds
 * that its pods lose the subnet which their node leaves.
 */
export const MASQUERADE_PODS = `iptables -t nat -N FLANNEL-POSTRTG && iptables -t nat -A POSTROUTING -j FLANNEL-POSTRTG
iptables -t nat -A FLANNEL-POSTRTG -s 10.42.0.0/16 ! -d 10.42.0.0/16 -j MASQUERADE`;
