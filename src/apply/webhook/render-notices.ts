import type { Notice, NoticeAlert } from "./notice.js";
import type { WebhookAddress } from "./webhook-address.js";

/** One request, which covers the first `count` notices. */
export interface RenderedNotices {
  readonly count: number;
  /** JSON unless it is a string; null if these notices have nothing for the receiver. */
  readonly body: object | string | null;
  /** Parameters that the operator's URL may override. */
  readonly query?: Readonly<Record<string, string>>;
}

/** With a title, this stays below the 4,000 bytes that Slack asks for, and the 4,096 from which ntfy makes an attachment. */
const MOST_BYTES = 3600;
const MOST_TITLE_BYTES = 200;
const MOST_LINES = 5;
const MOST_LINE_BYTES = MOST_BYTES / MOST_LINES - 1;
const NTFY_PRIORITY = { info: 3, warning: 4, critical: 5 } as const;
/** A backtick could end the code block. */
const SLACK_ESCAPES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", "`": "'" };

/** Renders as many notices as one request can hold, at least one, because Slack and ntfy limit the rate of requests. */
export function renderNotices(
  format: WebhookAddress["format"],
  fleet: string,
  notices: readonly Notice[],
): RenderedNotices {
  const title = `Pointsman: ${fleet}`;
  switch (format) {
    case "json":
      return { count: 1, body: notices[0]?.json ?? null };
    case "slack": {
      const { count, body } = joinLines(notices, SLACK_ESCAPES);
      // Outside a code block, `_` and `*` are markup, and the `:ab:` of an address is an emoji.
      const text = ["```", fitLine(title, MOST_TITLE_BYTES, SLACK_ESCAPES), body, "```"].join("\n");
      return { count, body: body === null ? null : { text } };
    }
    case "ntfy": {
      const { count, body } = joinLines(notices, {});
      const priority = Math.max(...notices.slice(0, count).map(({ severity }) => NTFY_PRIORITY[severity]));
      // ntfy also reads these from headers, but only a query carries UTF-8 safely.
      return { count, body, query: { title: fitLine(title, MOST_TITLE_BYTES, {}), priority: `${priority}` } };
    }
    case "alertmanager": {
      const all = notices.flatMap(({ alerts }) => alerts);
      const latest = new Map(all.map((alert) => [JSON.stringify(alert.labels), renderAlert(alert, fleet)]));
      return { count: notices.length, body: latest.size === 0 ? null : [...latest.values()] };
    }
  }
}

function joinLines(
  notices: readonly Notice[],
  escapes: Readonly<Record<string, string>>,
): { readonly count: number; readonly body: string | null } {
  const taken: string[] = [];
  let count = 0;
  for (const { lines } of notices) {
    const own = lines.slice(0, MOST_LINES).map((line) => fitLine(line, MOST_LINE_BYTES, escapes));
    if (Buffer.byteLength([...taken, ...own].join("\n")) > MOST_BYTES) break;
    taken.push(...own);
    count += 1;
  }
  return { count, body: taken.length === 0 ? null : taken.join("\n") };
}

/** Never cuts inside a character or its escape. */
function fitLine(line: string, mostBytes: number, escapes: Readonly<Record<string, string>>): string {
  let text = "";
  let room = mostBytes - "...".length;
  for (const character of line.replace(/[\p{Cc}\p{Cs}\p{Zl}\p{Zp}]+/gu, " ")) {
    const escaped = escapes[character] ?? character;
    room -= Buffer.byteLength(escaped);
    if (room < 0) return `${text}...`;
    text += escaped;
  }
  return text;
}

/** Alertmanager rejects an alert that ends before it starts, as after the clock was set back. */
function renderAlert({ labels, annotations, startMs, endMs }: NoticeAlert, fleet: string): object {
  return {
    labels: { ...labels, fleet },
    annotations,
    startsAt: new Date(Math.min(startMs, endMs)).toISOString(),
    endsAt: new Date(endMs).toISOString(),
  };
}
