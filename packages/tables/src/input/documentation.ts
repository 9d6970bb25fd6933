/** Matches the files that published folders have beside their data: descriptions, licences, scripts, pictures, and the lock files of Excel. */
const documentation =
  /(?:^|[/\\])(?:(?:read[-_ ]?me|licen[cs]e|copying|changelog|notice|authors|makefile)(?:\.(?:txt|html?|docx?))?|datapackage\.(?:json|ya?ml)|~\$[^/\\]*\.xls[xm])$|\.(?:md|markdown|rst|pdf|cff|py|r|rmd|ipynb|sh|png|jpe?g|svg)$/i;

export function isDocumentation(path: string): boolean {
  return documentation.test(path);
}
