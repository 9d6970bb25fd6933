/** Puts the files of a task's rows into the table's storage, with a manifest of them. */
import { randomUUID } from "node:crypto";
import { isFileList, listedFiles } from "@fanfold/formats";
import type { WriterSpec } from "@fanfold/job";
import type { MemoryBudget, SinkSummary } from "@fanfold/records";
import { inParallel, requestsAtATime } from "@fanfold/stores";
import { placedExtension, placeFile } from "@fanfold/tables";
import { Catalog } from "../catalog/catalog.js";
import { pathOf } from "../format/table.js";
import { DataSink } from "./data-sink.js";
import { layoutIn, type TableLayout } from "./table-layout.js";
import { writeTaskManifest } from "./task-manifests.js";

export class TableSink extends DataSink {
  readonly #layout: TableLayout & { readonly isVended: boolean };
  readonly #name: string;
  readonly #stem: string;
  #summary: SinkSummary | undefined;

  constructor(writer: WriterSpec, fileStem: string, memory: MemoryBudget | undefined) {
    const layout = layoutIn(writer.table!.description!);
    super(layout, fileStem, memory);
    this.#layout = layout;
    this.#name = writer.table!.name!;
    this.#stem = fileStem;
  }

  override async settled(rest: () => Promise<void> | undefined = () => undefined): Promise<void> {
    await super.settled(rest);
    const all = super.hasNothing ? undefined : super.close();
    const listed =
      all && isFileList(all) ? (await Array.fromAsync(listedFiles(all))).flat() : [all ?? []].flat();
    const written = listed.filter(({ records }) => records > 0);
    if (written.length === 0) return;
    const { dataFolder, metadataFolder, isVended } = this.#layout;
    if (isVended) await Catalog.current().grant(this.#name);
    const attempt = randomUUID();
    const files = await inParallel([...written.entries()], requestsAtATime, async ([index, file]) => {
      const name = `${attempt}-${String(index).padStart(5, "0")}.parquet`;
      const described = await this.describe(file, `${dataFolder}/${name}`);
      await placeFile({ ...file, isRandom: true }, pathOf(dataFolder), name, rest);
      return described;
    });
    const sumOf = (size: "bytes" | "records"): number => written.reduce((sum, file) => sum + file[size], 0);
    const sha256 = await writeTaskManifest(metadataFolder, files, this.columns);
    this.#summary = {
      path: this.#stem + placedExtension,
      bytes: sumOf("bytes"),
      records: sumOf("records"),
      sha256,
    };
  }

  override get hasNothing(): boolean {
    return this.#summary === undefined;
  }

  override close(): SinkSummary {
    return this.#summary!;
  }
}
