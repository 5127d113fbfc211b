/**
 * The config files of routing daemons: FRR, Quagga and BIRD.
 *
 * For: knowing that a host gets routes at run time, so that a route missing from its files is not taken for a lost flow.
 * Not for: the routes themselves. Only a snapshot has them.
 * Law: never throws; a file that sets routes or addresses makes its host unknown, and one that sets none has no effect.
 */

export { ROUTING_FORMAT } from "./format.js";
export { ROUTE_SOURCE } from "./read.js";
