/**
 * Whether code written against a released type still compiles against the current one. The compiler's own assignability
 * does not answer that: it compares method parameters in both directions, takes classes with private members for
 * unrelated, and accepts a removed option.
 */
import ts from "typescript";

/**
 * `out`: the library produces the value, so its type may only get narrower. `in`: the user produces it, so it may only
 * get wider.
 */
export type Flow = "in" | "out";

const { Any, Unknown, Void, Never, Null, Undefined, Instantiable, Intersection, TypeParameter, Literal } = ts.TypeFlags;
/** A generic type can expand for ever, as in `Transaction<[...Results, Next]>`. */
const NESTING_MAX = 2;

export class Comparison {
  readonly #checker: ts.TypeChecker;
  readonly #results = {
    in: new Map<ts.Type, Map<ts.Type, string[]>>(),
    out: new Map<ts.Type, Map<ts.Type, string[]>>(),
  };
  readonly #stack: (ts.Symbol | undefined)[] = [];

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  hasCompared(old: ts.Type, now: ts.Type): boolean {
    return Object.values(this.#results).some((results) => results.get(old)?.has(now));
  }

  /** @returns A line for each break. It begins with the nearest named type, or else with `path`. */
  breaks(old: ts.Type, now: ts.Type, flow: Flow, path: string): string[] {
    // A report has no declaration of a type that the package does not export. The compiler reads it as `any`.
    if (old === now || old.flags & Any) return [];
    const results = this.#results[flow].get(old) ?? new Map<ts.Type, string[]>();
    this.#results[flow].set(old, results);
    const name = nameOf(old);
    if (name === undefined && !(old.flags & ts.TypeFlags.Object)) return this.#compare(old, now, flow, path);
    const known = results.get(now);
    if (known !== undefined) return known;
    const symbol = old.aliasSymbol ?? old.getSymbol();
    if (name !== undefined && this.#stack.filter((each) => each === symbol).length >= NESTING_MAX) return [];
    results.set(now, []);
    this.#stack.push(symbol);
    const found = [...new Set(this.#compare(old, now, flow, name ?? path))];
    this.#stack.pop();
    // Lines about an anonymous type contain the path by which it was reached this time.
    if (name !== undefined || found.length === 0) results.set(now, found);
    else results.delete(now);
    return found;
  }

  #compare(old: ts.Type, now: ts.Type, flow: Flow, path: string): string[] {
    const checker = this.#checker;
    const [source, target] = flow === "in" ? [old, now] : [now, old];
    const changed = () => [`${path} was ${checker.typeToString(old)}, is ${checker.typeToString(now)}`];
    if (now.flags & Any) return flow === "in" && now === checker.getAnyType() ? [] : changed();
    if (target.flags & (Unknown | Void) || source.flags & Never) return [];
    if (old.isUnion() || now.isUnion()) return this.#unions(old, now, flow, path) ?? changed();
    if (isGeneric(old) || isGeneric(now)) {
      if (flow === "out" && old.flags & TypeParameter) return positionOf(old) === positionOf(now) ? [] : changed();
      if (flow === "out" && isGeneric(old) && isGeneric(now)) return [];
      const bound = (type: ts.Type) => checker.getBaseConstraintOfType(type) ?? checker.getUnknownType();
      return isGeneric(bound(old)) || isGeneric(bound(now)) ? [] : this.breaks(bound(old), bound(now), flow, path);
    }
    const from = primitiveOf(source);
    const to = primitiveOf(target);
    if (from !== undefined || to !== undefined) {
      const needsBrand = to !== undefined && to !== target && from === source;
      return !needsBrand && checker.isTypeAssignableTo(from ?? source, to ?? target) ? [] : changed();
    }
    if (isForeign(old) || isForeign(now)) {
      const before = this.#argumentsOf(old);
      const after = this.#argumentsOf(now);
      const isList = (type: ts.Type) => checker.isArrayType(type);
      const isMutable = (type: ts.Type) => type.getProperty("push") !== undefined;
      if (isList(old) && isList(now) && isMutable(target) && !isMutable(source)) return changed();
      const isSame = old.getSymbol() === now.getSymbol() || (isList(old) && isList(now));
      if (isSame && before.length === after.length)
        return before.flatMap((each, at) => this.breaks(each, after[at] as ts.Type, flow, path));
      if (isForeign(old) && isForeign(now)) return checker.isTypeAssignableTo(source, target) ? [] : changed();
    }
    // Users get the instances of a class from the library, wherever they pass them.
    return this.#objects(old, now, (old.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class ? "out" : flow, path);
  }

  /** Every case must remain. A result may get another case of a kind that it had, such as a new error code. */
  #unions(old: ts.Type, now: ts.Type, flow: Flow, path: string): string[] | undefined {
    const before = casesOf(old);
    const after = casesOf(now);
    const fits = (was: ts.Type, is: ts.Type) => this.breaks(was, is, flow, path).length === 0;
    const found: string[] = [];
    for (const was of before) {
      const same = after.find((is) => this.#tagOf(is) === this.#tagOf(was));
      if ((same !== undefined && fits(was, same)) || after.some((is) => fits(was, is))) continue;
      if (same !== undefined) found.push(...this.breaks(was, same, flow, path));
      else if (was.isStringLiteral()) found.push(`${path} no longer has the case "${was.value}"`);
      else if (flow === "in" || !(was.flags & (Null | Undefined))) return undefined;
    }
    if (flow === "in") return found;
    const isOpen = before.filter((was) => !(was.flags & (Null | Undefined))).length > 1;
    const kindOf = (type: ts.Type) => (primitiveOf(type) === undefined ? ts.TypeFlags.Object : type.flags & Literal);
    const isExpected = (is: ts.Type) =>
      (isOpen && before.some((was) => kindOf(was) & kindOf(is))) ||
      before.some((was) => this.#tagOf(is) === this.#tagOf(was) || fits(was, is));
    return after.every(isExpected) ? found : undefined;
  }

  #objects(old: ts.Type, now: ts.Type, flow: Flow, path: string): string[] {
    const checker = this.#checker;
    const before = membersOf(old);
    const after = membersOf(now);
    const found: string[] = [];
    for (const [name, was] of before) {
      const is = after.get(name);
      // A parameter may ask for less of a type than before, as in `Pick<AclList, "entries">`.
      if (is === undefined && flow === "in" && now.aliasSymbol?.name === "Pick" && old.aliasSymbol?.name !== "Pick")
        continue;
      if (is === undefined) found.push(`${path}.${name} was removed`);
      else if (isOptional(was) !== isOptional(is) && isOptional(was) === (flow === "in"))
        found.push(`${path}.${name} became ${isOptional(is) ? "optional" : "required"}`);
      else if (isReadonly(is) && !isReadonly(was) && flow === "out") found.push(`${path}.${name} became read-only`);
      else if (!isInherited(was) || !isInherited(is))
        found.push(...this.breaks(checker.getTypeOfSymbol(was), checker.getTypeOfSymbol(is), flow, `${path}.${name}`));
    }
    for (const [name, is] of flow === "in" ? after : []) {
      if (before.has(name) || isOptional(is)) continue;
      if (now.getSymbol()?.members?.has(is.escapedName) || !this.#hasUnknownBase(old))
        found.push(`${path}.${name} is new and required`);
    }
    const values = old.getStringIndexType();
    const valuesNow = now.getStringIndexType();
    if (values !== undefined)
      found.push(...(valuesNow ? this.breaks(values, valuesNow, flow, `${path}[]`) : [`${path}[] was removed`]));
    for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
      for (const was of checker.getSignaturesOfType(old, kind).filter(({ declaration }) => isPublic(declaration))) {
        const overloads = checker.getSignaturesOfType(now, kind).map((is) => this.#signatures(was, is, flow, path));
        found.push(...(overloads.sort((a, b) => a.length - b.length)[0] ?? [`${path} can no longer be called`]));
      }
    }
    return found;
  }

  #signatures(old: ts.Signature, now: ts.Signature, flow: Flow, path: string): string[] {
    // Where an internal constructor was stripped from the declarations, the compiler assumes one without parameters.
    if (!isPublic(now.declaration)) return old.declaration === undefined ? [] : [`${path} can no longer be called`];
    const required = ({ parameters }: ts.Signature) =>
      parameters.filter(({ valueDeclaration: node }) => {
        return node === undefined || !ts.isParameter(node) || (!node.questionToken && !node.dotDotDotToken);
      });
    const found = old.typeParameters === undefined ? [] : typeParameterBreaks(old.declaration, now.declaration, path);
    // A callback may ignore a new argument. Users call everything else, also the methods that they implement.
    if (flow === "out" || old.declaration?.kind === ts.SyntaxKind.MethodSignature) {
      for (const { name } of required(now).slice(required(old).length))
        found.push(`${path}(${name}) is newly required`);
    }
    for (const [at, { name }] of old.parameters.entries()) {
      const where = `${path}(${name})`;
      if (at >= now.parameters.length) found.push(`${where} was removed`);
      else {
        const was = old.getTypeParameterAtPosition(at);
        const is = now.getTypeParameterAtPosition(at);
        found.push(...this.breaks(was, is, flow === "in" ? "out" : "in", where));
      }
    }
    return [...found, ...this.breaks(old.getReturnType(), now.getReturnType(), flow, `the result of ${path}`)];
  }

  /** What identifies a case of a union in both releases: its name, or its first literal member. */
  #tagOf(type: ts.Type): string {
    const checker = this.#checker;
    const primitive = primitiveOf(type);
    if (primitive !== undefined) return checker.typeToString(primitive);
    const literal = type
      .getProperties()
      .map(checker.getTypeOfSymbol)
      .find((member) => member.isStringLiteral());
    return literal?.value ?? nameOf(type) ?? type.getSymbol()?.name ?? "";
  }

  #argumentsOf(type: ts.Type): readonly ts.Type[] {
    return "target" in type && isForeign(type) ? this.#checker.getTypeArguments(type as ts.TypeReference) : [];
  }

  /** The report lacks the members of a base type that the package does not export. */
  #hasUnknownBase(type: ts.Type): boolean {
    return (type.getSymbol()?.declarations ?? [])
      .flatMap((node) => (ts.isInterfaceDeclaration(node) ? (node.heritageClauses?.[0]?.types ?? []) : []))
      .map((node) => this.#checker.getTypeAtLocation(node))
      .some((base) => base.flags & Any || this.#hasUnknownBase(base));
  }
}

/** Users who write type arguments must be able to write as many as before. */
export function typeParameterBreaks(old: ts.Node | undefined, now: ts.Node | undefined, path: string): string[] {
  const before = typeParametersOf(old);
  const after = typeParametersOf(now);
  const required = (list: typeof before) => list.filter((each) => each.default === undefined).length;
  const isCompatible = after.length >= before.length && required(after) <= required(before);
  return isCompatible ? [] : [`${path} takes another number of type arguments`];
}

/** Public members by name. The compiler appends a number of its own to a name such as `[Symbol.iterator]`. */
export function membersOf(type: ts.Type): Map<string, ts.Symbol> {
  const members = type
    .getProperties()
    .filter(({ name, declarations }) => name !== "prototype" && isPublic(declarations?.[0]));
  return new Map(members.map((member) => [member.name.replace(/^__@(\w+)@\d+$/, "[$1]"), member]));
}

export function isPublic(node: ts.Declaration | undefined): boolean {
  if (node === undefined) return true;
  const comments = node.getSourceFile().text.slice(node.pos, node.getStart());
  const isHidden = ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier;
  return !isHidden && !comments.includes("@internal") && !node.getText().startsWith("#");
}

export function isOptional(member: ts.Symbol): boolean {
  return (member.flags & ts.SymbolFlags.Optional) !== 0;
}

function isReadonly({ valueDeclaration: node }: ts.Symbol): boolean {
  return node !== undefined && (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Readonly) !== 0;
}

/** Whether JavaScript or Node declares it. */
export function isInherited(symbol: ts.Symbol | undefined): boolean {
  return /node_modules\/(typescript|@types)\//.test(symbol?.declarations?.[0]?.getSourceFile().fileName ?? "");
}

/** A tuple, or a named type of JavaScript or Node such as `Promise<T>`. */
function isForeign(type: ts.Type): boolean {
  const symbol = type.getSymbol();
  return symbol === undefined ? "target" in type : isInherited(symbol) && !symbol.name.startsWith("__");
}

function nameOf(type: ts.Type): string | undefined {
  const symbol = type.aliasSymbol ?? type.getSymbol();
  return symbol !== undefined &&
    symbol.flags & ts.SymbolFlags.Type & ~ts.SymbolFlags.TypeParameter &&
    !symbol.name.startsWith("__") &&
    !isInherited(symbol)
    ? symbol.name
    : undefined;
}

/** The type without its brand, if it is no object. */
function primitiveOf(type: ts.Type): ts.Type | undefined {
  return (type.isIntersection() ? type.types : [type]).find(
    ({ flags }) => !(flags & (ts.TypeFlags.Object | Intersection)),
  );
}

function isGeneric(type: ts.Type): boolean {
  return (type.isIntersection() ? type.types : [type]).some(({ flags }) => flags & Instantiable);
}

function typeParametersOf(node: ts.Node | undefined): readonly ts.TypeParameterDeclaration[] {
  return (node as ts.SignatureDeclaration | undefined)?.typeParameters ?? [];
}

/** Identifies a type parameter, whatever its name. `this` is at -1. */
function positionOf(type: ts.Type): number | undefined {
  const node = type.flags & TypeParameter ? type.getSymbol()?.declarations?.[0] : undefined;
  return node && typeParametersOf(node.parent).indexOf(node as ts.TypeParameterDeclaration);
}

function casesOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}
