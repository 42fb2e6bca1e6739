// An SMTP server on loopback that saves each mail as RECIPIENT.eml in the current directory. It prints its port.
import { renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

const server = createServer((socket) => {
  const reply = (text) => socket.write(`${text}\r\n`);
  let recipient;
  let mail;
  reply('220 localhost');
  createInterface({ input: socket, crlfDelay: Infinity }).on('error', console.error).on('line', (line) => {
    if (mail && line === '.') {
      writeFileSync('incoming', mail.join(''));
      renameSync('incoming', `${recipient}.eml`);
      mail = undefined;
      reply('250 saved');
    } else if (mail) {
      mail.push(`${line.replace(/^\./, '')}\n`);
    } else if (line === 'DATA') {
      mail = [];
      reply('354 go on');
    } else {
      recipient = /^RCPT TO:<([\w.@-]+)>/.exec(line)?.[1] ?? recipient;
      reply(line === 'QUIT' ? '221 bye' : '250 ok');
    }
  });
}).listen(0, '127.0.0.1', () => console.log(`${server.address().port}`));
