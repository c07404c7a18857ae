#!/bin/sh
# Records a visit to this host in PostgreSQL and in Redis, and then responds with the version.
printf 'Content-Type: text/plain\r\n\r\n'
exec 2>&1
set -e
PGPASSWORD=$POSTGRES_PASSWORD PGOPTIONS=--client-min-messages=error psql -q -h "$DB_HOST" -U postgres \
  -c "create table if not exists visits (host text); insert into visits values ('$KAMAL_HOST')"
redis-cli -e -u "$REDIS_URL" rpush visits "$KAMAL_HOST" >/dev/null
cat /www/version
