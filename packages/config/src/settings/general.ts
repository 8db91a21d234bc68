/** Where the server listens and keeps its data. */
import { resolve } from "node:path";
import { DEFAULT_OPTIONS } from "@rookery/server";
import * as z from "zod";
import { fromMinusOne, hostName, kind, orMinusOne, trueOrFalse, wholeNumber } from "./kinds.ts";
import { setting } from "./setting.ts";

export const DEFAULT_DATA_DIR = "rookery-data";
export const DEFAULT_ENGINE = "@rookery/storage-lmdb";

export const WHERE = {
  clientPort: setting(wholeNumber("port", 0, 65_535), {
    group: "Where",
    to: "clientPort",
    fallback: `${DEFAULT_OPTIONS.clientPort}`,
    help: "Port for clients. 0 takes any free one and says which.",
  }),
  clientPortAddress: setting(hostName(), {
    group: "Where",
    to: "clientPortAddress",
    fallback: `${DEFAULT_OPTIONS.clientPortAddress}; with a configuration file, and in an ensemble, every address, as ZooKeeper`,
    help: "Address to listen on. 0.0.0.0, :: and * are all, of IPv4 and of IPv6.",
  }),
  clientPortListenBacklog: setting(orMinusOne(wholeNumber("connections", 1), "the system's choice"), {
    group: "Where",
    to: "clientPortListenBacklog",
    as: fromMinusOne,
    fallback: "-1",
    help: "Connections the system keeps waiting to be accepted.",
  }),
  dataDir: setting(kind(z.string().min(1), "the path of a folder", "folder"), {
    group: "Where",
    to: "program",
    fallback: "./rookery-data",
    help: "Folder that holds everything the server must remember: state, log (but see dataLogDir) and identity. Made if missing.",
  }),
  dataLogDir: setting(kind(z.string().min(1), "the path of a folder", "folder"), {
    group: "Where",
    to: "engine.logFolder",
    as: (path: string) => resolve(path),
    fallback: "dataDir",
    help:
      "Folder for the log, on a disk of its own. A log that is elsewhere is moved there at the start, also back to dataDir; " +
      "one that cannot be moved stays where it is, with a warning.",
  }),
  storageEngine: setting(kind(z.string().regex(/^\S+$/), "the name of a package, or the path of a file", "package"), {
    group: "Where",
    to: "program",
    fallback: DEFAULT_ENGINE,
    help: "Package that keeps the data. A data folder is opened by the engine that made it, and by no other.",
    ours: true,
  }),
  "datadir.autocreate": setting(trueOrFalse(), {
    group: "Where",
    to: "program",
    fallback: "true",
    help: "Whether a missing dataDir is made. Without it, an unmounted disk stops the start instead of hiding the data.",
  }),
};
