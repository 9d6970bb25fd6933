packages: [packages/*, examples/*, bench, scripts, test]
verifyDepsBeforeRun: install
frozenLockfile: true
ignoreScripts: true # nothing in the set needs an install script
overrides:
  "@aws-sdk/credential-providers": "-" # optional peers, which .ci/install puts elsewhere if a test needs them
  "@azure/identity": "-"
  google-auth-library: "-"
  "@platformatic/kafka": "-"
  hyparquet-writer>hyparquet: 1.35.6 # it pins an older one; one copy keeps their types compatible
patchedDependencies:
  hucre@1.3.0: patches/hucre@1.3.0.patch # the text "#N/A" stays text, and a carriage return is stored in the form that openpyxl reads
  hyparquet@1.35.6: patches/hyparquet@1.35.6.patch # counts in damaged files that would exhaust time or memory
