/** Which files a job or pipeline is to read, as the command line says. */
import { FanfoldError, type SubmitOptions } from "fanfold";

type GivenInputs = NonNullable<SubmitOptions["inputs"]>;

export interface InputOptions {
  /** Files by the names of a pipeline's inputs. */
  readonly input: Readonly<Record<string, readonly string[]>>;
}

/** @throws `USAGE` where some have a name and some have none */
export function givenInputs(files: readonly string[], { input }: InputOptions): GivenInputs {
  const isNamed = Object.keys(input).length > 0;
  if (isNamed && files.length > 0)
    throw new FanfoldError(
      "USAGE",
      `Cannot tell which input ${files[0]} belongs to. Use --input NAME=${files[0]}.`,
    );
  return isNamed ? input : files;
}

/** The same with other files in place of some. */
export function replaced(inputs: GivenInputs, replace: (file: string) => string): GivenInputs {
  if (typeof inputs === "string") return replace(inputs);
  if (Array.isArray(inputs)) return inputs.map(replace);
  return Object.fromEntries(
    Object.entries(inputs).map(([name, files]) => [
      name,
      [files].flat().map((file: string) => replace(file)),
    ]),
  );
}

export function readsStandardInput(inputs: GivenInputs): boolean {
  let isRead = false;
  replaced(inputs, (file) => {
    isRead ||= file === "-";
    return file;
  });
  return isRead;
}
