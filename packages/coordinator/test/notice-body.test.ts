import { expect, it } from "vitest";
import { noticeBody } from "../src/schedules/notice-body.js";

const markup = "@everyone <b>[a](b)";
const warnings = { skippedFiles: 2, skippedPaths: [markup], checks: [markup] };
const notice = { id: "j-1", atMs: 0, jobId: "j", name: "load", schedule: "_a_", warnings };
const outcome = "has succeeded, but 2 files were skipped and a check has warned";
const text = `Schedule \`_a_\` ${outcome}: https://c/#/jobs/j`;

it("gives chat services only the fields that they accept, and no text of users", () => {
  expect(noticeBody(notice, "https://c", "google-chat")).toEqual({ text });
  expect(noticeBody(notice, "https://c", "discord")).toEqual({
    content: text,
    allowed_mentions: { parse: [] },
  });
  const body = [{ inlines: [{ type: "TextRun", text: `Schedule _a_ ${outcome}` }] }];
  expect(noticeBody(notice, "https://c", "teams")).toMatchObject({
    type: "message",
    attachments: [
      { contentType: "application/vnd.microsoft.card.adaptive", content: { type: "AdaptiveCard", body } },
    ],
  });
  expect(noticeBody(notice, "https://c")).toMatchObject({ ...warnings, text: text.replaceAll("`", "") });
});
