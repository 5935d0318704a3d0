<?php
// php client.php DRIVER [PORT] does what ../doc.go describes. Without a port, it only looks for the driver.

const SECRET = 'hunter';
const LARGE_SIZE = 100000000;

function check_large(string $value): void
{
    strlen($value) === LARGE_SIZE or throw new Exception('the large reply has changed');
}

function order_with_pdo(PDO $db): void
{
    check_large($db->query("SELECT repeat('x', " . LARGE_SIZE . ')')->fetchColumn());
    $db->prepare('SELECT stock FROM items WHERE name <> ?')->execute([SECRET]);
    $db->prepare('UPDATE items SET stock = stock + 1 WHERE name <> ?')->execute([SECRET]);
    $db->beginTransaction();
    $db->prepare('INSERT INTO notes VALUES (?)')->execute(["'" . SECRET]);
    $db->commit();
}

function use_pdo_pgsql(int $port): void
{
    $db = new PDO("pgsql:host=127.0.0.1;port=$port;dbname=postgres", 'app', SECRET);
    $db->pgsqlCopyFromArray('extras', [SECRET]);
    order_with_pdo($db);
}

// By default, this driver puts the values into the statement's text.
function use_pdo_mysql(int $port): void
{
    order_with_pdo(new PDO("mysql:host=127.0.0.1;port=$port;dbname=shop", 'app', SECRET));
}

function use_mysqli(int $port): void
{
    $db = new mysqli('127.0.0.1', 'app', SECRET, 'shop', $port);
    $db->set_charset('utf8mb4');
    $db->stat();
    $db->multi_query('SELECT 1; CALL two(); DO 1');
    do {
        $db->store_result();
    } while ($db->next_result());
    $cursor = $db->prepare('SELECT 1 UNION SELECT 2');
    $cursor->attr_set(MYSQLI_STMT_ATTR_CURSOR_TYPE, MYSQLI_CURSOR_TYPE_READ_ONLY);
    $cursor->execute();
    $cursor->bind_result($number);
    while ($cursor->fetch());
    $insert = $db->prepare('INSERT INTO extras VALUES (?)');
    $insert->bind_param('b', $blob);
    $insert->send_long_data(0, SECRET);
    $insert->execute();
    if (str_contains($db->server_info, 'MariaDB')) { // MySQL does not tell its clients of this mode
        $db->query("SET sql_mode = 'ANSI_QUOTES'");
        $db->query('SELECT stock FROM "items"');
    } else {
        $db->query('SELECT stock FROM `shop`.`items` WHERE name <> "' . SECRET . '"');
    }

    $db->prepare('UPDATE `items` SET stock = stock + 1 WHERE name <> ?')->execute([SECRET]);
    $db->begin_transaction();
    $db->query("INSERT IGNORE INTO `notes` SET note = '" . $db->real_escape_string("'" . SECRET) . "'");
    $db->commit();
}

function use_redis(int $port): void
{
    $db = new Redis();
    $db->connect('127.0.0.1', $port);
    $db->auth(SECRET);
    check_large($db->get('extras'));

    $db->get('items');
    $db->incr('items');
    $db->multi()->set('notes', SECRET)->exec();
}

ini_set('display_errors', 'stderr');
extension_loaded($argv[1]) or exit(1);
if ($argc > 2) {
    "use_$argv[1]"((int) $argv[2]);
}
