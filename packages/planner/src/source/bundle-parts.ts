/** Separates Fanfold's own modules in a bundle from the others. The bundler puts a comment with its path before each module. */
export function bundleParts(source: string): { readonly engine: string; readonly users: string } {
  // The inline source map is about as long as the code, and would only slow down a parser.
  const mapAt = source.lastIndexOf("\n//# sourceMappingURL=");
  const modules = (mapAt < 0 ? source : source.slice(0, mapAt)).split(/(?=\n\/\/ )/);
  const isEngine = (text: string): boolean =>
    /^\n\/\/ .*(?:dist\/job-entry|packages\/job\/dist\/.*)\.js\n/.test(text);
  return {
    engine: modules.filter(isEngine).join(""),
    users: modules.filter((text) => !isEngine(text)).join(""),
  };
}

/** Separates the code of a job's own files from its packages and its imported JSON. Neither has Fanfold's main module. */
export function ownModules(bundle: string): { readonly own: string; readonly packages: string } {
  const modules = bundleParts(bundle).users.split(/(?=\n\/\/ )/);
  const isPackage = (text: string): boolean =>
    /^\n\/\/ .*(?:node_modules\/|dist\/(?:postgres|duckdb|kafka|iceberg)\.js|\.json\n)/.test(text);
  return {
    own: modules.filter((text) => !isPackage(text)).join(""),
    packages: modules.filter(isPackage).join(""),
  };
}
