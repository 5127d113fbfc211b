/**
 * The files of wg-quick, in a host's `etc/wireguard`.
 *
 * For: the names, addresses and networks of its interfaces, so that checks and plans know them without a snapshot.
 * Not for: peers and what happens inside a tunnel, or editing. So a change of these files is always guarded, never proved.
 * Law: no text of a file is returned but its addresses. A line that wg-quick rejects is an error.
 */

export { listRoutedWords, readWgQuick } from "./read.js";
