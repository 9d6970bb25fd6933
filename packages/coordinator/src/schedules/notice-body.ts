/**
 * Builds the body of a notification. Chat services interpret text as markup, so they get only identifiers and numbers.
 * Messages, paths and the names of checks are only in the data fields of the format `json`.
 */
import type { Notice } from "@fanfold/scheduler";

export type NotifyFormat = "json" | "slack" | "discord" | "teams" | "google-chat";

/** For a schedule whose runs are each needed: the day or period of the notice's job, and those that are still missing. */
export interface NoticeDays {
  readonly day: string | null;
  readonly open: readonly string[];
}

const openNamedMax = 5;

export function noticeBody(
  notice: Notice,
  pageUrl: string,
  format: NotifyFormat = "json",
  days?: NoticeDays,
): object {
  const {
    id,
    atMs,
    jobId = null,
    name,
    owner = null,
    schedule = null,
    error = null,
    stopped,
    warnings,
  } = notice;
  const page = `${pageUrl}/#/${jobId === null ? `schedules/${schedule}` : `jobs/${jobId}`}`;
  const [event, outcome] = outcomeOf(notice);
  const sentence = (quote = ""): string =>
    `${schedule === null ? "Job" : "Schedule"} ${quote}${schedule ?? name}${quote} ${outcome}${days ? daysText(days) : ""}`;
  // Outside of backticks, the underscores of a name could mean italics.
  const markup = `${sentence("`")}: ${page}`;
  switch (format) {
    case "json": {
      const more = { ...(stopped && { reason: stopped }), ...warnings, ...days };
      return {
        id,
        event,
        time: new Date(atMs).toISOString(),
        jobId,
        name,
        owner,
        schedule,
        error,
        ...more,
        page,
        text: `${sentence()}: ${page}`,
      };
    }
    case "slack":
    case "google-chat":
      return { text: markup };
    case "discord":
      return { content: markup, allowed_mentions: { parse: [] } };
    case "teams":
      return adaptiveCard(sentence(), page);
  }
}

function daysText({ day, open }: NoticeDays): string {
  const others = open.filter((each) => each !== day);
  const more = others.length > openNamedMax ? ` and ${others.length - openNamedMax} more` : "";
  const missing =
    others.length === 0 ? [] : [`still missing: ${others.slice(0, openNamedMax).join(", ")}${more}`];
  const parts = [...(day === null ? [] : [`run for ${day}`]), ...missing];
  return parts.length === 0 ? "" : ` (${parts.join("; ")})`;
}

const stopTexts = {
  revoked: "its owner's access was revoked",
  orphaned: "the schedule that it follows was deleted",
} as const;

function outcomeOf({ error, stopped, warnings }: Notice): [event: string, text: string] {
  if (error) return ["failed", `has failed with ${error.code}`];
  if (stopped) return ["stopped", `has stopped, because ${stopTexts[stopped]}`];
  if (!warnings) return ["recovered", "has succeeded again"];
  const { skippedFiles, checks } = warnings;
  const reasons = [
    skippedFiles > 0 && `${skippedFiles} ${skippedFiles === 1 ? "file was" : "files were"} skipped`,
    checks.length > 0 && `${checks.length === 1 ? "a check has" : "checks have"} warned`,
  ];
  return ["warned", `has succeeded, but ${reasons.filter(Boolean).join(" and ")}`];
}

/** Unlike a `TextBlock`, a `TextRun` is not read as Markdown. */
function adaptiveCard(text: string, url: string): object {
  const content = {
    type: "AdaptiveCard",
    version: "1.2",
    body: [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text }] }],
    actions: [{ type: "Action.OpenUrl", title: "Open in Fanfold", url }],
  };
  return {
    type: "message",
    attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", contentUrl: null, content }],
  };
}
