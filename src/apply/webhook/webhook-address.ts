import { unescape as decodePercent } from "node:querystring";

const PREFIXES = ["slack", "ntfy", "alertmanager"] as const;

/** Where notices go. All of it but the format and the host is a secret. */
export interface WebhookAddress {
  readonly format: (typeof PREFIXES)[number] | "json";
  /** Without the prefix and the credentials. */
  readonly url: URL;
  readonly authorization: string | null;
}

/** Parses `https://HOST/PATH`, or the same with a prefix, as in `ntfy+https://:TOKEN@HOST/TOPIC`; null if it is invalid. */
export function parseWebhook(text: string): WebhookAddress | null {
  const format = PREFIXES.find((prefix) => text.startsWith(`${prefix}+`)) ?? "json";
  const rest = format === "json" ? text : text.slice(format.length + 1);
  const url = URL.canParse(rest) ? new URL(rest) : null;
  if (url === null || !/^https?:$/.test(url.protocol)) return null;
  const authorization = authorizationOf(url, format);
  url.username = "";
  url.password = "";
  const path = url.pathname.replace(/\/$/, "");
  if (format === "alertmanager") url.pathname = path.replace(/(?:\/api\/v2\/alerts)?$/, "/api/v2/alerts");
  if (format === "ntfy") {
    if (!/\/[-\w]{1,64}$/.test(path)) return null;
    url.pathname = path;
  }
  return { format, url, authorization };
}

/** RFC 7617, or RFC 6750 for a prefixed URL with a password but no user. */
function authorizationOf({ username, password }: URL, format: WebhookAddress["format"]): string | null {
  if (username === "" && password === "") return null;
  if (username === "" && format !== "json") return `Bearer ${decodePercent(password)}`;
  return `Basic ${Buffer.from(decodePercent(`${username}:${password}`)).toString("base64")}`;
}
