/** What the packages export: names, members, how many arguments they take, and which options may be left out. Read from `dist`, as users have it. */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

export async function packages(facts) {
  const ts = createRequire(resolve("package.json"))("typescript");
  const entries = readdirSync("packages").flatMap((folder) => {
    const { name, exports } = JSON.parse(readFileSync(`packages/${folder}/package.json`, "utf8"));
    return Object.entries(exports)
      .filter(([path]) => path !== "./internal")
      .map(([path, { types, default: code }]) => ({
        name: `${name}${path.slice(1)}`,
        types: resolve("packages", folder, types),
        code: resolve("packages", folder, code),
      }));
  });
  for (const { name, code } of entries) {
    // The suite can only be imported by vitest.
    if (name.endsWith("/conformance")) continue;
    const there = await import(pathToFileURL(code).href).catch((error) => ({
      [`cannot be imported: ${error.message}`]: 0,
    }));
    for (const [key, value] of Object.entries(there)) {
      facts.add(`package ${name}`, `value ${key}`);
      // Numbers of the wire.
      if (name === "@rookery/protocol/client" && typeof value === "object" && value !== null && !Array.isArray(value))
        for (const [member, number] of Object.entries(value))
          if (typeof number === "number") facts.add(`package ${name}`, `${key}.${member} = ${number}`);
    }
  }
  describe(ts, facts, (name) => `package ${name}`, entries);
}

/** `entries`: names with the files of their declarations. */
export function describe(ts, facts, sectionOf, entries, options = {}) {
  const program = ts.createProgram(
    entries.map(({ types }) => types),
    {
      module: ts.ModuleKind.NodeNext,
      moduleResolution: ts.ModuleResolutionKind.NodeNext,
      target: ts.ScriptTarget.ES2022,
      lib: ["lib.es2023.d.ts", "lib.esnext.disposable.d.ts"],
      strict: true,
      skipLibCheck: true,
      types: ["node"],
      typeRoots: [resolve("node_modules/@types")],
      ...options,
    },
  );
  const checker = program.getTypeChecker();
  const isOwn = (member) => {
    const declaration = member.valueDeclaration ?? member.declarations?.[0];
    // What classes have from JavaScript itself is no promise of ours.
    if (
      declaration !== undefined &&
      /node_modules[\\/](typescript|@types)[\\/]/.test(declaration.getSourceFile().fileName)
    )
      return false;
    const hidden =
      declaration && ts.getCombinedModifierFlags(declaration) & (ts.ModifierFlags.Private | ts.ModifierFlags.Protected);
    return !/^(__@|#)/.test(member.name) && !hidden && !member.getJsDocTags().some((tag) => tag.name === "internal");
  };
  /** Each number of arguments that a call may have, the open end of a rest left out. */
  const counts = (signatures) => {
    const found = new Set();
    for (const signature of signatures)
      for (let at = signature.minArgumentCount; at <= signature.parameters.length; at++) found.add(at);
    return [...found];
  };
  /** Types that callers give as they are, not by `Partial` or the like. */
  const given = new Set();
  const take = (signatures) => {
    for (const signature of signatures)
      for (const parameter of signature.parameters) {
        const type = checker.getNonNullableType(checker.getTypeOfSymbol(parameter));
        for (const each of type.isUnion() ? type.types : [type])
          if (each.aliasSymbol === undefined && each.symbol !== undefined) given.add(each.symbol);
      }
  };
  const needs = [];
  for (const { name, types } of entries) {
    const section = sectionOf(name);
    const source = program.getSourceFile(types);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) {
      facts.add(section, "has no declarations");
      continue;
    }
    for (const exported of checker.getExportsOfModule(module)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const as = exported.name;
      if (symbol.flags & ts.SymbolFlags.Type) facts.add(section, `type ${as}`);
      if (symbol.flags & ts.SymbolFlags.Value) {
        const type = checker.getTypeOfSymbol(symbol);
        take([...type.getCallSignatures(), ...type.getConstructSignatures()]);
        for (const count of counts(type.getCallSignatures())) facts.add(section, `${as}(${count})`);
        for (const count of counts(type.getConstructSignatures())) facts.add(section, `new ${as}(${count})`);
        if (symbol.flags & ts.SymbolFlags.Class)
          for (const member of type.getProperties().filter(isOwn))
            if (member.name !== "prototype") facts.add(section, `${as}.${member.name} static`);
      }
      if (!(symbol.flags & ts.SymbolFlags.Type)) continue;
      const type = checker.getDeclaredTypeOfSymbol(symbol);
      if (type.isUnion())
        for (const each of type.types)
          if (each.isStringLiteral()) facts.add(section, `${as} ${JSON.stringify(each.value)}`);
      if (type.isUnion() || !(type.flags & ts.TypeFlags.Object)) continue;
      const members = type.getProperties().filter(isOwn);
      for (const member of members) {
        const calls = checker.getTypeOfSymbol(member).getCallSignatures();
        take(calls);
        if (calls.length === 0) facts.add(section, `${as}.${member.name}`);
        for (const count of counts(calls)) facts.add(section, `${as}.${member.name}(${count})`);
      }
      // What callers make: one member more that is not optional breaks them. So these lines are compared the other way round.
      for (const member of members)
        if (!(member.flags & ts.SymbolFlags.Optional)) needs.push([symbol, section, `${as} needs ${member.name}`]);
    }
  }
  for (const [symbol, section, line] of needs)
    if (given.has(symbol) && /(Options|Request|Credentials) needs /.test(line)) facts.add(section, line);
}
