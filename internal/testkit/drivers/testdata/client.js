// node client.js DRIVER [PORT] does what ../doc.go describes. Without a port, it only loads the driver.
const assert = require('node:assert');
const { Readable } = require('node:stream');
const { pipeline } = require('node:stream/promises');

const secret = 'hunter';
const largeSize = 100_000_000;
const [name, portText] = process.argv.slice(2);
const driver = require(name === 'mysql2' ? 'mysql2/promise' : name);
const login = { host: '127.0.0.1', port: Number(portText), user: 'app', password: secret, database: 'shop' };

async function orderInMySQL(db) {
  await db.execute('SELECT stock FROM `items` WHERE name <> ?', [secret]);
  await db.execute('UPDATE `items` SET stock = stock + 1 WHERE name <> ?', [secret]);
  await db.beginTransaction();
  await db.query('INSERT INTO notes VALUES (?) ON DUPLICATE KEY UPDATE note = ?', [`'${secret}\\`, secret]);
  await db.commit();
  await db.end();
}

const clients = {
  async pg() {
    const db = new driver.Client({ ...login, database: 'postgres' });
    await db.connect();
    await pipeline(Readable.from([`${secret}\n`]), db.query(require('pg-copy-streams').from('COPY extras FROM STDIN')));
    assert.equal((await db.query("SELECT repeat('x', $1) AS x", [largeSize])).rows[0].x.length, largeSize);
    const sleep = new driver.Query('SELECT pg_sleep(30)');
    const failure = new Promise((resolve) => db.query(sleep).on('error', resolve));
    setTimeout(() => new driver.Client(login).cancel(db, sleep), 300);
    assert.equal((await failure).code, '57014');

    await db.query({ name: 'stock', text: 'SELECT stock FROM items WHERE name <> $1', values: [secret] });
    await db.query('UPDATE items SET stock = stock + 1 WHERE name <> $1', [secret]);
    await db.query('BEGIN');
    await db.query(`INSERT INTO notes VALUES (${db.escapeLiteral(`\\'${secret}`)})`);
    await db.query('COMMIT');
    await db.end();
  },

  async mysql2() {
    const db = await driver.createConnection(login);
    assert.equal((await db.query("SELECT repeat('x', ?) AS x", [largeSize]))[0][0].x.length, largeSize);
    await db.changeUser(login);
    await db.execute('CALL two()');
    await orderInMySQL(db);
  },

  // With a server of MariaDB, this driver executes a statement before it knows the id, and sends a batch in bulk.
  async mariadb() {
    const db = await driver.createConnection({ ...login, allowPublicKeyRetrieval: true, prepareCacheLength: 10 });
    await db.batch('INSERT INTO extras VALUES (?)', [[secret], [secret]]);
    // The second execution of a statement comes without the definitions of its columns.
    await Promise.all([1, 2, 3].map((n) => db.execute('SELECT ?, extra FROM extras', [n])));
    await db.execute('SELECT ?, extra FROM extras', [4]);
    await assert.rejects(db.execute('SELECT absent FROM extras WHERE 1 = ?', [1]));
    await orderInMySQL(db);
  },

  async ioredis() {
    const db = new driver({ host: login.host, port: login.port, password: secret });
    assert.equal((await db.getBuffer('extras')).length, largeSize);
    await db.subscribe('a', 'b');
    await db.unsubscribe();
    await db.pipeline().ping().eval('return {1, {2}}', 0, secret).exec();

    await db.get('items');
    await db.incr('items');
    await db.multi().set('notes', secret).exec();
    await db.quit();
  },
};

if (portText) clients[name]();
