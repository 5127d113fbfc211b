import { z } from "zod";
import { frameLossSchema, packetLossSchema } from "./losses.js";
import { lostUseSchema } from "./lost-uses.js";
import { pinGroup } from "./pins.js";
import { toldSchema } from "./told.js";

/** One sentence on something that a plan's headline does not cover, printed directly below it. */
export const caveatSchema = z.strictObject({
  kind: z.enum([
    /**
     * @caveat The pod network or the Kubernetes distribution is not modelled. To pass `--strict` anyway, write
     * `accept: [pod-network]` in the fleet file, or use the name in the verdict, as in `accept: [Calico]`.
     */
    "distribution",
    /**
     * @caveat A node's address changes, but the plan does not restart the node. Or the address moves to a new
     * interface, and the CNI may stay bound to the old one until you restart its pods.
     */
    "restart",
    /**
     * @caveat A setting such as a k3s flag changes, and takes effect only at a restart or deployment that the plan does
     * not make.
     */
    "setting",
    /** @caveat A flag such as `--tls-san` needs a restart, but affects no packets. */
    "known-setting",
    /** @caveat Something changes that is not modelled, such as a DHCP setting. */
    "unmodelled",
    /**
     * @caveat Flows of DHCP clients were only tested with sample addresses, or autoconfigured addresses expire after
     * the run.
     */
    "lease",
    /** @caveat An invariant or `--accept` allows working flows to break. */
    "freed",
    /** @caveat etcd members may lose contact or have lost it, or a link of corosync or Ceph is unknown. */
    "quorum",
    /** @caveat Some firewall rules are unknown, and are assumed to pass what they pass now. */
    "packet-filter",
    /** @caveat Firewall rules change, or contain an old address. */
    "rules",
    /**
     * @caveat An old address or interface is [hard-coded](cluster.md#hard-coded-addresses), or the hosts were not
     * scanned for that.
     */
    "pins",
    /** @caveat Traffic beyond the fleet may be affected, for example by a [new router](change-file.md#routers). */
    "outside",
    /** @caveat Measurements differ from the model. */
    "measured",
    /** @caveat Another route takes precedence over a new one. */
    "unused-route",
    /** @caveat The proof assumes that you carry out the manual steps. */
    "by-hand",
    /** @caveat IPv6 is [not fully proved](recipes.md#ipv6). */
    "ipv6",
    /** @caveat A rollback may interrupt traffic. */
    "way-back",
    /** @caveat After a rollback, a host may prefer another of its IPv6 addresses. */
    "source-address",
    /** @caveat `apply` cannot run this plan. Follow its runbook. */
    "runbook-only",
    /** @caveat Pod traffic may pause when k3s or a kubelet restarts. */
    "pod-gap",
    /** @caveat The proof leaves out flows whose result is unknown. */
    "partly-read",
    /**
     * @caveat A k3s node that gets a new address restarts more than once, and enforces no network policy in between.
     */
    "policy-gap",
    /**
     * @caveat k3s starts without its old address, and may keep exiting until a running server has updated its Node
     * object.
     */
    "failed-starts",
    /** @caveat The [flannel backend](cluster.md#control-plane) changes. */
    "backend",
    /** @caveat A quorum cannot afford another failure during the run. */
    "no-spare",
    /** @caveat The API is down while the only server restarts. */
    "api-away",
    /** @caveat The cluster's datastore is external, so no quorum is checked. */
    "datastore",
    /**
     * @caveat etcd servers are [renumbered](cluster.md#renumber), which their distribution does not officially support.
     */
    "unsupported",
    /** @caveat You add, remove or replace a host yourself. */
    "hosts",
    /** @caveat A switch's MTU is not known, or running pods keep their old MTU. */
    "mtu",
    /** @caveat DNS settings change. */
    "dns",
    /**
     * @caveat A host is left out of what you asked for, or the plan rests on an assumption that the message names. With
     * `isRemark`, the caveat only says how the change file was applied.
     */
    "request",
    /** @caveat [Proxmox HA](cluster.md#quorums) is stopped during the run. */
    "ha",
    /** @caveat [Corosync or Ceph](cluster.md#quorums) needs new addresses, which you set in manual steps. */
    "quorum-moves",
    /** @caveat An address stays, but loses its VLAN or its last NIC. */
    "cut-off",
    /** @caveat Traffic may be lost. */
    "loss",
    /**
     * @caveat [Another program generates](plan.md#generated-files) a changed file. `values` lists what to set there.
     */
    "owner",
  ]),
  message: z.string().min(1),
  /** It only says how a change file was applied, and has no bearing on the verdict. */
  isRemark: z.literal(true).exactOptional(),
  /** For kind `pins`: all locations. The message names only the first. */
  pins: pinGroup.exactOptional(),
  /** For kind `owner`: all values to set in the sources of generated files. The message has only the first. */
  values: z.array(z.string()).exactOptional(),
  /** The part of the network that the proof leaves out, in a few words. With it, a plan is proved only in part. */
  notCovered: z.string().min(1).exactOptional(),
  /** The fleet file accepts that, so `--strict` does too. */
  isAccepted: z.literal(true).exactOptional(),
  /** For kind `freed`: the name with which `--accept` allowed the loss. */
  waiver: z.string().min(1).exactOptional(),
  /** What may be lost; mostly for kind `loss`. */
  packets: z.array(packetLossSchema).exactOptional(),
  frames: z.array(frameLossSchema).exactOptional(),
  /** The part of that which is known to be in use. Missing if there is none, and in older plans. */
  uses: z.array(lostUseSchema).exactOptional(),
  /** The part of it that is lost for certain, in a few words, if nothing is known to use it. */
  unreachable: z.string().min(1).exactOptional(),
  /** What servers of the fleet start to tell their clients. */
  told: z.array(toldSchema).exactOptional(),
});
