/** Shows each worker's share of a stage, which reveals a slow or failing worker. */
import { bytesText } from "@fanfold/history";
import type { JSX } from "preact";
import { countText, durationText } from "../figures.js";
import { attempts, attemptsChanged } from "../live/news.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { Section } from "../parts/section.js";
import { type WorkerShare, workerShares } from "../parts/worker-shares.js";

const columns: readonly Column<WorkerShare>[] = [
  { name: "Worker", show: ({ workerId }) => workerId, sort: ({ workerId }) => workerId },
  figureColumn("Succeeded", ({ won }) => won),
  figureColumn("Running", ({ running }) => running),
  {
    ...figureColumn("Failed", ({ failed }) => failed),
    show: ({ failed }) => (failed > 0 ? <span class="bad">{countText(failed)}</span> : "0"),
  },
  figureColumn("Other", ({ other }) => other),
  {
    ...figureColumn("Time per task", ({ won, wonMs }) => wonMs / Math.max(1, won)),
    show: ({ won, wonMs }) => (won === 0 ? "–" : durationText(wonMs / won)),
  },
  figureColumn("Time", ({ wonMs }) => wonMs, durationText),
  figureColumn("Records in", ({ recordsIn }) => recordsIn),
  figureColumn("Bytes in", ({ bytesIn }) => bytesIn, bytesText),
  figureColumn("Bytes out", ({ bytesOut }) => bytesOut, bytesText),
  figureColumn("Spilled", ({ spilledBytes }) => spilledBytes, bytesText),
];

export function StageWorkers({ stage }: { readonly stage: number }): JSX.Element {
  const rows = attemptsChanged.value < 0 ? [] : workerShares(attempts, stage);
  return (
    <Section
      title="By worker"
      note="Times and sizes are those of successful attempts. Other attempts were stopped, lost or not needed."
    >
      <DataTable
        caption="Attempts by worker"
        columns={columns}
        rows={rows}
        keyOf={({ workerId }) => workerId}
        empty="No attempts are recorded."
      />
    </Section>
  );
}
