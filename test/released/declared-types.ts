import ts from "typescript";

/** What a program that uses an export depends on. */
export interface DeclaredType {
  /** The paths of its members, two levels deep: `(0).from` in the first argument, `().value` in the result. */
  readonly members: ReadonlySet<string>;
  /** The arguments, and the keys in them, that a caller must give. */
  readonly required: readonly string[];
}

/** Reads the exports of a declaration file. */
export function declaredTypes(file: string): ReadonlyMap<string, DeclaredType> {
  const program = ts.createProgram([file], {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2022,
    strict: true,
    types: [],
    lib: ["lib.es2022.d.ts"],
  });
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${file} exports nothing.`);
  return new Map(
    checker.getExportsOfModule(module).map((exported) => {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      return [exported.name, describeExport(checker, symbol)];
    }),
  );
}

function describeExport(checker: ts.TypeChecker, symbol: ts.Symbol): DeclaredType {
  const isValue = (symbol.flags & ts.SymbolFlags.Value) !== 0 && (symbol.flags & ts.SymbolFlags.Class) === 0;
  const type = isValue ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);
  const [call] = isValue ? type.getCallSignatures() : [];
  if (call === undefined) return { members: new Set(membersOf(checker, type, "", 2)), required: [] };

  const result = checker.getAwaitedType(call.getReturnType()) ?? call.getReturnType();
  const members = new Set(membersOf(checker, result, "()", 2));
  const required: string[] = [];
  for (const [index, parameter] of call.parameters.entries()) {
    const argument = checker.getTypeOfSymbol(parameter);
    for (const member of membersOf(checker, argument, `(${index})`, 1)) members.add(member);
    if (!isOptionalParameter(checker, parameter)) required.push(`(${index})`);
    for (const key of ownProperties(argument))
      if ((key.flags & ts.SymbolFlags.Optional) === 0) required.push(`(${index}).${key.name}`);
  }
  return { members, required };
}

function isOptionalParameter(checker: ts.TypeChecker, { valueDeclaration }: ts.Symbol): boolean {
  return (
    valueDeclaration !== undefined &&
    ts.isParameter(valueDeclaration) &&
    (valueDeclaration.dotDotDotToken !== undefined || checker.isOptionalParameter(valueDeclaration))
  );
}

function membersOf(checker: ts.TypeChecker, type: ts.Type, path: string, depth: number): readonly string[] {
  return (type.isUnion() ? type.types : [type]).flatMap((part) => {
    if (part.isStringLiteral()) return `${path}=${part.value}`;
    if (depth === 0 || (part.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) === 0) return [];
    const item = checker.isArrayType(part) ? part.getNumberIndexType() : undefined;
    if (item !== undefined) return membersOf(checker, item, `${path}[]`, depth);
    return ownProperties(part).flatMap((key) => [
      `${path}.${key.name}`,
      ...membersOf(checker, checker.getTypeOfSymbol(key), `${path}.${key.name}`, depth - 1),
    ]);
  });
}

/** Leaves out what the language and Node.js declare, and what is private. */
function ownProperties(type: ts.Type): readonly ts.Symbol[] {
  const isOwn = (declaration: ts.Declaration): boolean =>
    !/node_modules\/(?:typescript|@types)\//.test(declaration.getSourceFile().fileName);
  return type
    .getProperties()
    .filter(({ name, declarations }) => declarations?.some(isOwn) && !/^(?:__|#)/.test(name));
}
