/** Types for the parts of this untyped package that are used. */
declare module "saxen" {
  export class Parser {
    on(event: "openTag", listener: (name: string, attributes: () => Record<string, string>) => void): void;
    on(event: "closeTag" | "text" | "cdata", listener: (text: string) => void): void;
    /** @throws for XML that is not well-formed, as `end` does */
    write(chunk: string): void;
    end(): void;
  }
}
