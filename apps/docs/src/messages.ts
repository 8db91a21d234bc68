/** Reads from the sources what the server reports to its operator: log messages with their codes, and errors. */
import ts from "typescript";

/** Stands for a value that is only known at run time. */
export const ANYTHING = "…";

/** One call that logs at level info or above. */
export interface LogMessage {
  /** Undefined if the call has no literal code. */
  readonly code: string | undefined;
  /** One text for each branch of the conditions in the message. */
  readonly texts: readonly string[];
}

export interface Messages {
  readonly logged: readonly LogMessage[];
  /** Errors that are no log lines: failed starts and storage errors. */
  readonly errors: readonly string[];
  /** Every text in the source, whatever it is for. */
  readonly all: readonly string[];
}

export function messagesOf(source: string): Messages {
  const file = ts.createSourceFile("source.ts", source, ts.ScriptTarget.Latest, true);
  const constants = new Map<string, ts.Expression>();
  const logged: LogMessage[] = [];
  const errors: string[] = [];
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
    // A name that refers to itself, as in a loop, is not followed.
    if (constant !== undefined && !constant.getText().includes((node as ts.Identifier).text)) return textsOf(constant);
    return [ANYTHING];
  };
  const log = (code: ts.Expression | undefined, message: ts.Expression): void => {
    if (code && ts.isConditionalExpression(code) && ts.isConditionalExpression(message)) {
      log(code.whenTrue, message.whenTrue);
      log(code.whenFalse, message.whenFalse);
    } else if (!isForwarded(code, message)) {
      logged.push({ code: code && ts.isStringLiteral(code) ? code.text : undefined, texts: textsOf(message) });
    }
  };
  const visit = (node: ts.Node): void => {
    if (ts.isVariableDeclaration(node) && ts.isIdentifier(node.name) && node.initializer !== undefined)
      constants.set(node.name.text, node.initializer);
    if (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node) || ts.isBinaryExpression(node))
      all.push(...textsOf(node));
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) {
      const name = node.expression.getText().replace(/[?\s]/g, "");
      const [first, second, third] = node.arguments ?? [];
      if (second && /logger(?:\.(?:info|warn|error|fatal)|\.?\[.*\])$/i.test(name)) log(codeIn(first), second);
      else if (third && /refusals\.\w+$/.test(name)) log(codeIn(second), third);
      else if (second && /^(?:warning|note)$/.test(name)) log(first, second);
      else if (name === "StorageError" || name.endsWith("context.fail")) errors.push(...textsOf(second));
      else if (name === "complain" || name === "failed") errors.push(...textsOf(first));
    }
    ts.forEachChild(node, visit);
  };
  visit(file);
  return { logged, errors: errors.filter((text) => /\p{L}/u.test(text)), all };
}

/** Missing codes, malformed codes, and codes that stand for more than one message. */
export function codeProblems(logged: readonly LogMessage[]): readonly string[] {
  const firstUse = new Map<string, string>();
  return logged.flatMap(({ code, texts }) => {
    const text = texts.join(" / ");
    if (code === undefined) return [`"${text}" has no literal code as its first field`];
    if (!/^[A-Z][A-Z\d]*(?:_[A-Z\d]+)+$/.test(code)) return [`${code} is not of the form SUBJECT_EVENT`];
    const other = firstUse.get(code) ?? text;
    firstUse.set(code, other);
    return other === text ? [] : [`${code} stands for both "${other}" and "${text}"`];
  });
}

function codeIn(fields: ts.Expression | undefined): ts.Expression | undefined {
  const first = fields && ts.isObjectLiteralExpression(fields) ? fields.properties[0] : undefined;
  if (first?.name?.getText() !== "code") return undefined;
  if (ts.isShorthandPropertyAssignment(first)) return first.name;
  return ts.isPropertyAssignment(first) ? first.initializer : undefined;
}

/** A call that passes on its caller's code and message. The caller is checked instead. */
function isForwarded(code: ts.Expression | undefined, message: ts.Expression): boolean {
  return code?.getText() === "code" && /^(?:message|text)$/.test(message.getText());
}

function joined(before: readonly string[], after: readonly string[]): readonly string[] {
  return before.flatMap((first) => after.map((second) => first + second));
}
