import { describe, expect, it } from "vitest";
import cases from "../../test/jaas.cases.json" with { type: "json" };
import { type JaasModule, readJaas } from "./jaas.ts";

function shown(text: string): string {
  const options = ({ options }: JaasModule) =>
    [...options]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map((option) => option.join("="))
      .join(", ");
  let all = "";
  try {
    for (const [name, modules] of readJaas(text)) {
      all += name;
      for (const module of modules) all += ` {${options(module)}}`;
    }
    return all;
  } catch {
    return "refused";
  }
}

function problemOf(text: string): string {
  try {
    readJaas(text);
    return "none";
  } catch (error) {
    return (error as Error).message;
  }
}

describe("a JAAS file", () => {
  it.each(cases.filter(({ name }) => name !== "unquoted"))(
    "a JAAS file is parsed as in Java: $name",
    ({ text, java }) => {
      expect(shown(text)).toBe(java.replaceAll("<tab>", "\t"));
    },
  );

  it("a JAAS file may have numbers without quotes, which Java refuses", () => {
    expect(shown("A { m required useKeyTab=true user_n=123 user_d=1.50; };")).toBe(
      "A {useKeyTab=true, user_d=1.50, user_n=123}",
    );
  });

  it("a JAAS file that was saved on Windows is read", () => {
    expect(shown('\ufeffServer {\r\n  m required\r\n  user_a="b";\r\n};\r\n')).toBe("Server {user_a=b}");
    expect(problemOf('Server {\r\n  m required\r\n  user_a="b"\r\n};')).toMatch(/^line 4: /);
  });

  it("system properties are substituted in a JAAS file", () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the file says so
    const text = 'Server { m required keyTab="${user.home}/k"; };';
    expect([...(readJaas(text, () => "/home/zk").get("Server")?.[0]?.options ?? [])]).toEqual([
      ["keyTab", "/home/zk/k"],
    ]);
  });

  it("an empty property never becomes an empty password", () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the file says so
    expect(() => readJaas('Server { m required user_a="${unset}"; };', () => "")).toThrow("properties that are empty");
  });

  it.each([
    [
      'Server {\n m required\n user_a="hunter2"\n};',
      "line 4: expected ; after the last option of a login module, found }",
    ],
    [
      'Server {\n m required user_a="hunter2";\n}\n',
      "line 3: expected ; after the } of Server, found the end of the file",
    ],
    ["# note\n", "line 1: a comment begins with // here, not with #"],
    ["Server {\n m required user_a=p@ss;\n};", 'line 2: "@" must be in double quotes'],
    ['Server {\n m required user_a="hunter2;\n};', "line 2: unterminated string"],
    ['Server { m user_a="hunter2"; };', "line 1: expected one of required, requisite, sufficient, optional"],
    ['Server { m required user_a "hunter2"; };', "line 1: expected = after user_a, found a word"],
    [
      "Server { m required password=my hunter2; };",
      "line 1: expected = after the name of an option, or quotes around a value with spaces, found ;",
    ],
    [
      // biome-ignore lint/suspicious/noTemplateCurlyInString: the file says so
      'Server { m required user_a="${hunter2}"; };',
      "line 1: what $ begins refers to a Java property that is not set",
    ],
  ])("a syntax error is reported with its line and what is expected, and without passwords: %j", (text, problem) => {
    expect(problemOf(text)).toBe(problem);
    expect(problem).not.toContain("hunter2");
  });

  it("a hostile JAAS file is refused quickly", () => {
    expect(problemOf(`${'"'.repeat(1 << 15)}`)).toMatch(/^line 1/);
    expect(problemOf(" ".repeat(1 << 21))).toMatch(/longer/);
  });
});

describe("a JAAS file of which only the section Server is used", () => {
  const SERVER = 'Server { a required user_a="b"; };';
  const sectionsOf = (text: string) => [...readJaas(text, undefined, ["Server"]).keys()];

  // biome-ignore lint/suspicious/noTemplateCurlyInString: JAAS files refer to system properties
  it.each(['a required k="${unset}";', "a needed;", "a required keyTab=/k@R;", 'a required k="v"'])(
    "a fault in an unused section is tolerated: %s",
    (entry) => {
      expect(sectionsOf(`Client { ${entry} };\n${SERVER}`)).toEqual(["Server"]);
      expect(() => sectionsOf(`Server { ${entry} };`)).toThrow("line 1");
    },
  );

  it.each([
    `Client { a required;\n${SERVER}`,
    'Client { a b="; }; Server { a required user_a="b; };',
    `${SERVER}${SERVER}`,
  ])("a fault that could hide the used section is refused: %j", (text) =>
    expect(() => sectionsOf(text)).toThrow(/^line \d/),
  );
});
