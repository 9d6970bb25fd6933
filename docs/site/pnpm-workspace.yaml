# A workspace of its own, so that the repository's install does not fetch VitePress.
verifyDepsBeforeRun: install
frozenLockfile: true
ignoreScripts: true
managePackageManagerVersions: false
