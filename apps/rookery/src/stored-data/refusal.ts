/** Why a command refuses to run. The message is for operators, and says what to do. */
export class Refusal extends Error {
  override readonly name = "Refusal";
}
