/** Every command of the shell, in the order that `help` lists them. */
import type { Command } from "../command.ts";
import { addauth, getAcl, setAcl, whoami } from "./access.ts";
import { children } from "./children.ts";
import { cp, diff } from "./copying.ts";
import { getAllChildrenNumber, getEphemerals } from "./counts.ts";
import { edit } from "./edit.ts";
import { config, reconfig } from "./ensemble.ts";
import { du, find, grep, tree } from "./inspecting.ts";
import { jobs } from "./jobs.ts";
import { limits } from "./limits.ts";
import { top, watch } from "./live.ts";
import { create, deleteall, get, ls, ls2, remove, set, stat, sync } from "./nodes.ts";
import { delquota, listquota, setquota } from "./quotas.ts";
import { close, connect, exit, help, history, quit, redo, version } from "./session.ts";
import { addWatch, printwatches, removewatches } from "./watching.ts";

export const COMMANDS: readonly Command[] = [
  ls,
  get,
  set,
  create,
  remove,
  deleteall,
  stat,
  sync,
  getAcl,
  setAcl,
  addauth,
  whoami,
  getEphemerals,
  getAllChildrenNumber,
  children,
  tree,
  find,
  grep,
  du,
  cp,
  diff,
  edit,
  watch,
  top,
  addWatch,
  removewatches,
  printwatches,
  setquota,
  listquota,
  delquota,
  limits,
  jobs,
  config,
  reconfig,
  connect,
  close,
  history,
  redo,
  version,
  ls2,
  help,
  quit,
  exit,
];
