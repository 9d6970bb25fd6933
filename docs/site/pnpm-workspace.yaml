# A workspace of its own, so that the repository's install does not fetch VitePress.
frozenLockfile: true
ignoreScripts: true
