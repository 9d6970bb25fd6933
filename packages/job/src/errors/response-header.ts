/** Reads HTTP response headers from the errors of client libraries. */

type Fields = { readonly [name: string]: unknown };

/**
 * Returns a response header that is attached to an error. `name` must be in lower case. @throws if a getter
 * of the error throws
 */
export function responseHeaderOf(thrown: unknown, name: string): string | undefined {
  const { headers, responseHeaders, response, $response } = Object(thrown) as Fields;
  // Look where the OpenAI and Anthropic clients, the AI SDK, axios, got, ky and the AWS SDK put response headers.
  const places = [
    headers,
    responseHeaders,
    ...[response, $response].map((each) => Object(each).headers as unknown),
  ];
  return places.map((place) => headerOf(Object(place) as Fields, name)).find((value) => value !== "");
}

function headerOf(headers: Fields, name: string): string {
  const value: unknown =
    typeof headers["get"] === "function"
      ? headers["get"](name)
      : Object.entries(headers).find(([own]) => own.toLowerCase() === name)?.[1];
  return String(value ?? "").trim();
}
