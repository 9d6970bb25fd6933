import { withGuessAdvice } from "@fanfold/formats";
import { FanfoldError, type GuessOptions, withGuessCalls } from "@fanfold/job";
import { resolveLocation } from "@fanfold/stores";
import { reworded, type Survey, surveyInput } from "@fanfold/tables";

/** Inspects an input for a command. The calls that its messages print can be passed to `--guess`. */
export async function surveyed(paths: readonly string[], given: GuessOptions = {}): Promise<Survey> {
  const survey = await surveyInput(paths.map(resolveLocation), { given }).catch((error: unknown) => {
    throw error instanceof FanfoldError ? withGuessAdvice(error, given) : error;
  });
  const withCalls = (text: string): string => withGuessCalls(text, given);
  return {
    ...survey,
    notes: survey.notes.map((note) =>
      typeof note === "string" ? withCalls(note) : { ...note, text: withCalls(note.text) },
    ),
    fields: survey.fields.map((field) => ({ ...field, ...reworded(field, withCalls) })),
  };
}
