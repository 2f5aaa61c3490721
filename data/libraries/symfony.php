<?php
// Library: Symfony's Lock on Redis
// Install: debian php-symfony-lock php-redis php-cli
// Service: redis
// Source:  https://github.com/symfony/lock/tree/v5.4.53
// Claims:  lease
require 'Symfony/Component/Lock/autoload.php';
require 'worker.php';

$redis = new Redis();
$redis->connect('redis');
$factory = new Symfony\Component\Lock\LockFactory(new Symfony\Component\Lock\Store\RedisStore($redis));

repeat(function () use ($factory) {
    $lock = $factory->createLock('job', 10);
    $lock->acquire(true);
    change();
    $lock->release();
});
