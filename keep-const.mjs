/**
 * Gives a bundle its top-level `const` back. esbuild writes them as `var`, which V8 must load and check at each use,
 * while it compiles a `const` into the code. That saves 7 % of a write's instructions. The packages on the path of a
 * request use this in their own builds too.
 */
import ts from "typescript";

/** For tsup's `plugins`. */
export const KEEP_CONST = {
  name: "keep-const",
  /** @param {string} code @param {{ path: string }} chunk */
  renderChunk: (code, { path }) => (path.endsWith(".js") ? { code: withConst(code) } : undefined),
};

/**
 * Declares a top-level `var` as `const` if it has a value, and nothing in the bundle assigns to a variable of that
 * name.
 * @param {string} code
 */
export function withConst(code) {
  const file = ts.createSourceFile("bundle.js", code, ts.ScriptTarget.Latest, true, ts.ScriptKind.JS);
  const assigned = assignedNames(file);
  /** @param {ts.VariableDeclaration} declaration */
  const isConstant = ({ name, initializer }) =>
    initializer !== undefined && ts.isIdentifier(name) && !assigned.has(name.text);
  let result = "";
  let copied = 0;
  for (const { declarationList: list } of file.statements.filter(ts.isVariableStatement)) {
    const start = list.getStart(file);
    if (!code.startsWith("var ", start) || !list.declarations.every(isConstant)) continue;
    result += `${code.slice(copied, start)}const`;
    copied = start + "var".length;
  }
  return result + code.slice(copied);
}

/** @param {ts.SourceFile} file */
function assignedNames(file) {
  /** @type {Set<string>} */
  const names = new Set();
  /** A target may be a pattern. `a.b = 1` and `a[0] = 1` leave `a` as it is. @param {ts.Node} node */
  const addTarget = (node) => {
    if (ts.isIdentifier(node)) names.add(node.text);
    else if (!ts.isPropertyAccessExpression(node) && !ts.isElementAccessExpression(node)) node.forEachChild(addTarget);
  };
  /** @param {ts.Node} node */
  const visit = (node) => {
    const target = targetOf(node);
    if (target !== undefined) addTarget(target);
    node.forEachChild(visit);
  };
  visit(file);
  return names;
}

/** What this node assigns to, if anything. @param {ts.Node} node */
function targetOf(node) {
  const { FirstAssignment, LastAssignment, PlusPlusToken, MinusMinusToken } = ts.SyntaxKind;
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken;
    return kind >= FirstAssignment && kind <= LastAssignment ? node.left : undefined;
  }
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) {
    return node.operator === PlusPlusToken || node.operator === MinusMinusToken ? node.operand : undefined;
  }
  const isLoop = ts.isForOfStatement(node) || ts.isForInStatement(node);
  return isLoop && !ts.isVariableDeclarationList(node.initializer) ? node.initializer : undefined;
}
