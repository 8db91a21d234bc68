packages:
  - packages/*
  - apps/*
  - tools/*

catalog:
  "@arethetypeswrong/core": 0.18.5
  # Amazon's SDK is bundled into the backup package. It has announced that later releases will need Node 22.
  "@aws-sdk/client-s3": 3.1204.0
  "@aws-sdk/credential-provider-ini": 3.974.9
  "@aws-sdk/credential-provider-node": 3.973.9
  "@exodus/bytes": 1.16.0
  "@microsoft/api-extractor": 7.61.4
  "@smithy/core": 3.45.0
  "@smithy/fetch-http-handler": 5.9.0
  "@types/node": 20.19.43
  "@types/node-zookeeper-client": 1.1.0
  age-encryption: 0.4.0
  esbuild: 0.27.7
  fast-check: 4.10.2
  github-slugger: 2.0.0
  highlight.js: 11.13.1
  long: 5.3.2
  marked: 18.4.6
  minisearch: 7.3.1
  node-zookeeper-client: 1.2.1
  playwright-core: 1.66.1
  preact: 11.3.1
  protobufjs: 8.8.1
  protobufjs-cli: 2.7.1
  publint: 0.3.25
  stemmer: 2.0.1
  tsup: 8.5.1
  typedoc: 0.28.20
  typescript: 6.0.3
  typescript-native: npm:typescript@7.1.2
  uplot: 1.6.32
  vite: 8.4.6
  vitest: 4.1.12
  yaml: 2.9.1
  zod: 4.7.4

saveExact: true
verifyDepsBeforeRun: install
pmOnFail: ignore
ignoredBuiltDependencies: [esbuild, lmdb, msgpackr-extract]
allowBuilds: { esbuild: false, lmdb: false, msgpackr-extract: false }
