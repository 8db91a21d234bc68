/** A server's configuration file, as text. The server's own parser reads its `server.N` and `weight.N` lines. */
import { type EnsembleMember, membership } from "@rookery/server/internal";

export const WILDCARD = "0.0.0.0";

export class ConfigFile {
  private readonly lines: readonly { readonly key: string; readonly value: string; readonly place: string }[];
  private parsed: readonly EnsembleMember[] | string | undefined;

  constructor(readonly text: string) {
    const texts = text.split("\n").filter((line) => line !== "");
    this.lines = texts.map((line) => {
      const [key = "", value = ""] = line.split("=");
      return { key, value, place: "zoo.cfg" };
    });
  }

  get(key: string): string | undefined {
    return this.lines.find((line) => line.key === key)?.value;
  }

  /** The file with this line in the place of the old one. Undefined removes the line. */
  with(key: string, value: string | undefined): ConfigFile {
    const kept = this.lines.filter((line) => line.key !== key);
    const all = value === undefined ? kept : [...kept, { key, value }];
    const texts = all.map((line) => `${line.key}=${line.value}`);
    return new ConfigFile(texts.sort().join("\n"));
  }

  /** The ids in the `server.N` lines. */
  get ids(): number[] {
    return this.lines.flatMap(({ key }) => (key.startsWith("server.") ? [Number(key.slice("server.".length))] : []));
  }

  hostOf(id: number): string | undefined {
    return this.get(`server.${id}`)?.split(":")[0];
  }

  isObserver(id: number): boolean {
    return this.get(`server.${id}`)?.includes(":observer") === true;
  }

  withServer(id: number, host: string, isObserver = this.isObserver(id)): ConfigFile {
    return this.with(`server.${id}`, serverLine(host, isObserver));
  }

  withoutServers(ids: readonly number[]): ConfigFile {
    return ids.reduce<ConfigFile>(
      (file, id) => file.with(`server.${id}`, undefined).with(`weight.${id}`, undefined),
      this,
    );
  }

  /** The members, or why the server refuses these lines. */
  get members(): readonly EnsembleMember[] | string {
    this.parsed ??= this.parse();
    return this.parsed;
  }

  private parse(): readonly EnsembleMember[] | string {
    const of = (family: string) => this.lines.filter(({ key }) => key.startsWith(`${family}.`));
    const { members, problems } = membership({ server: of("server"), weight: of("weight"), group: [] });
    const [problem] = problems;
    return problem === undefined ? members.map(({ member }) => member) : `${problem.key} ${problem.message}`;
  }
}

export function serverLine(host: string, isObserver: boolean): string {
  return `${host}:2888:3888${isObserver ? ":observer" : ""};2181`;
}
