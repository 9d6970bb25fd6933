/** Finds the headers of an HTTP response on the error that a client library has made of it. */

type Fields = { readonly [name: string]: unknown };

/** Takes the name in lower case. @throws what a getter of the error throws */
export function responseHeaderOf(thrown: unknown, name: string): string | undefined {
  const { headers, responseHeaders, response, $response } = Object(thrown) as Fields;
  // The places of the OpenAI and Anthropic clients, the AI SDK, of axios, got and ky, and of the AWS SDK.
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
