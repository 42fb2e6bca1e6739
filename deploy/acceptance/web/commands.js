// Runs $COUNTERSIGN beside a browser.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';

const running = new Set();

/** Starts a command. `output` has both of its streams, and `stdout` only the result. */
export function start(...words) {
  const child = spawn(process.env.COUNTERSIGN, words);
  const closed = once(child, 'close').finally(() => running.delete(child));
  running.add(child);
  const command = {
    stdout: '',
    output: '',
    type: (line) => child.stdin.write(`${line}\n`),
    /** Waits for the end, and returns the exit code. */
    ended: async () => (await closed)[0],
    /** Waits for the end, and requires this exit code. */
    async exits(wanted) {
      const [code] = await closed;
      assert.equal(code, wanted, `countersign ${words.join(' ')}: exit ${code}: ${command.output}`);
      return command;
    },
    /** Waits until the output has the pattern, and returns the match. */
    async says(pattern) {
      while (!pattern.test(command.output)) {
        assert(running.has(child), `countersign ${words.join(' ')} ended without ${pattern}: ${command.output}`);
        await Promise.race([once(child, 'output'), closed]);
      }
      return command.output.match(pattern)[0];
    },
  };
  child.stdout.on('data', (text) => (command.stdout += text));
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => {
      command.output += text;
      child.emit('output');
    });
  }
  return command;
}

/** Runs a command that must succeed, and returns its standard output. */
export const run = async (...words) => (await start(...words).exits(0)).stdout;

export const stopAll = () => running.forEach((child) => child.kill());
