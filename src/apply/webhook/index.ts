/**
 * Posts the notices of runs and watches, as plain JSON or for Slack, ntfy or Alertmanager.
 *
 * For: webhook URLs, what each receiver accepts, and one request.
 * Not for: what is worth a notice, queues and retries (`apply/prepare`, `commands/watch`).
 * Law: posting never throws, and no result contains the URL.
 */
export { type Notice, type NoticeAlert, RENEW_MS, RENEWALS_MISSED } from "./notice.js";
export { type Posted, postNotices } from "./post-notices.js";
export { parseWebhook } from "./webhook-address.js";
