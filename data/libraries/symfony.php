<?php
// Library: Symfony's Lock on Redis
// Install: debian php-symfony-lock php-redis php-cli
// Service: redis
// Source:  https://github.com/symfony/lock/tree/v5.4.53
// Claims:  lease
// Report:  symfony-lock 5.4.53
// Outdated: Debian 12's version
require 'Symfony/Component/Lock/autoload.php';
require 'worker.php';

repeat(function () {
    // Each request of a PHP application opens its own connection. A broken one stays broken.
    $redis = new Redis();
    $redis->connect('redis');
    $store = new Symfony\Component\Lock\Store\RedisStore($redis);
    $lock = (new Symfony\Component\Lock\LockFactory($store))->createLock('job', 10);
    $lock->acquire(true);
    try {
        change($lock->isAcquired(...));
    } finally {
        $lock->release();
    }
});
