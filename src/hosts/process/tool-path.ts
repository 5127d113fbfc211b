/**
 * Tool directories missing from an unprivileged shell's PATH. On NixOS, `/run/wrappers` contains the ping that is allowed to open its
 * socket.
 */
export const TOOL_PATH =
  "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/run/wrappers/bin:/run/current-system/sw/bin LC_ALL=C; export PATH LC_ALL";
