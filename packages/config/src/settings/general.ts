/** Where the server listens and keeps its data. */
import { resolve } from "node:path";
import { DEFAULT_OPTIONS } from "@rookery/server/internal/settings";
import * as z from "zod";
import { fromMinusOne, hostName, kind, orMinusOne, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const DEFAULT_DATA_DIR = "rookery-data";
export const DEFAULT_ENGINE = "@rookery/storage-lmdb";

export const GENERAL = {
  clientPort: setting(wholeNumber("port", 0, 65_535), {
    group: "Addresses and directories",
    protection: "none",
    to: "clientPort",
    fallback: `${DEFAULT_OPTIONS.clientPort}`,
    help: "Client port. 0 picks a free port and prints it.",
  }),
  clientPortAddress: setting(hostName(), {
    group: "Addresses and directories",
    protection: "restricts",
    to: "clientPortAddress",
    fallback: `${DEFAULT_OPTIONS.clientPortAddress}; with a configuration file, and in an ensemble, every address, as ZooKeeper`,
    help: "Bind address of the client port. 0.0.0.0, :: and * bind all IPv4 and IPv6 interfaces.",
  }),
  clientPortListenBacklog: setting(orMinusOne(wholeNumber("connections", 1), "the default"), {
    group: "Addresses and directories",
    protection: "none",
    to: "clientPortListenBacklog",
    as: fromMinusOne,
    fallback: "-1",
    help: "Listen backlog of the client port. The default is 4,096, or the system's maximum if that is less.",
  }),
  dataDir: setting(kind(z.string().min(1), "the path of a directory", "folder"), {
    group: "Addresses and directories",
    protection: "none",
    to: "program",
    fallback: "./rookery-data",
    help: "The data directory: state, transaction log (unless dataLogDir is set) and identity. It is created if missing.",
  }),
  dataLogDir: setting(kind(z.string().min(1), "the path of a directory", "folder"), {
    group: "Addresses and directories",
    protection: "none",
    to: "engine.logFolder",
    as: (path: string) => resolve(path),
    fallback: "dataDir",
    help: "Directory for the transaction log, ideally on a dedicated disk. At startup an existing log is moved there, or back to dataDir. A log that cannot be moved stays where it is, with a warning.",
  }),
  storageEngine: setting(kind(z.string().regex(/^\S+$/), "the name of a package, or the path of a file", "package"), {
    group: "Addresses and directories",
    protection: "none",
    to: "program",
    fallback: DEFAULT_ENGINE,
    help: "Package of the storage engine. Only the engine that created a data directory can open it.",
    ours: true,
  }),
  "datadir.autocreate": setting(trueOrFalse(), {
    group: "Addresses and directories",
    protection: "permits",
    to: "program",
    fallback: "true",
    help: "Create dataDir if it is missing. If false, an unmounted disk fails the start instead of producing an empty server.",
  }),
};
