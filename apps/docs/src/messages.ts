/** What the server tells its operator: the texts of warnings, errors and refusals, read from the sources. */
import ts from "typescript";

/** Stands for what is only known when the server runs. */
const ANYTHING = "…";

export interface Messages {
  /** What is logged as a warning or an error, and what a start or a data folder is refused with. */
  readonly told: readonly string[];
  /** Every text of the source, whatever it is for. */
  readonly all: readonly string[];
}

export function messagesOf(source: string): Messages {
  const file = ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest, true);
  const constants = new Map<string, ts.Expression>();
  const told: string[] = [];
  const all: string[] = [];
  const textsOf = (node: ts.Expression | undefined): readonly string[] => {
    if (node === undefined) return [];
    if (ts.isStringLiteralLike(node)) return [node.text];
    if (ts.isParenthesizedExpression(node)) return textsOf(node.expression);
    if (ts.isConditionalExpression(node)) return [...textsOf(node.whenTrue), ...textsOf(node.whenFalse)];
    if (ts.isTemplateExpression(node)) {
      const parts = node.templateSpans.map(({ expression, literal }) => joined(textsOf(expression), [literal.text]));
      return parts.reduce(joined, [node.head.text]);
    }
    if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken)
      return joined(textsOf(node.left), textsOf(node.right));
    const constant = ts.isIdentifier(node) ? constants.get(node.text) : undefined;
    // A name that stands for itself, as in a loop, is not followed twice.
    if (constant !== undefined && !constant.getText().includes((node as ts.Identifier).text)) return textsOf(constant);
    return [ANYTHING];
  };
  const visit = (node: ts.Node): void => {
    if (ts.isVariableDeclaration(node) && ts.isIdentifier(node.name) && node.initializer !== undefined)
      constants.set(node.name.text, node.initializer);
    if (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node) || ts.isBinaryExpression(node))
      all.push(...textsOf(node));
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) told.push(...textsOf(messageOf(node)));
    ts.forEachChild(node, visit);
  };
  visit(file);
  return { told: told.filter((text) => /\p{L}/u.test(text)), all };
}

/** The argument that people read, if this is a call that tells them something. */
function messageOf(node: ts.CallExpression | ts.NewExpression): ts.Expression | undefined {
  const name = node.expression.getText().replaceAll("?", "");
  if (/logger\.(?:warn|error)$/i.test(name) || name === "StorageError" || name.endsWith("context.fail"))
    return node.arguments?.[1];
  if (name === "doubt") return node.arguments?.[1];
  if (/refusals\.(?:tell|warn)$/.test(name)) return node.arguments?.[2];
  return /^(?:complain|failed|warning)$|warnings\.push$/.test(name) ? node.arguments?.[0] : undefined;
}

function joined(before: readonly string[], after: readonly string[]): readonly string[] {
  return before.flatMap((first) => after.map((second) => first + second));
}
