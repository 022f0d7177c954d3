import { expect, test } from "vitest";
import { learnSecrets, redact, redactData } from "./secrets.ts";

test.each([
  "-Dzookeeper.ssl.keyStore.password=@@ -Xmx1g",
  "DigestAuthenticationProvider.superDigest=@@",
  "ssl.trustStore.password = @@",
  "DB_PASSWORD_2=@@ ./client --token @@ --api-key=@@",
  '["a.password=@@","tickTime=5"]',
  '{"password": "@@", "scheme":"auth","id":"@@"}',
  "curl -u me:@@ -H 'Authorization: Bearer @@'",
  "redis://@@@host:1",
  "'redis//me:@@@10.0.0.1'",
  "ZK_CREDENTIALS=@@ keytool -storepass @@ --dbPass=@@ password:@@",
  `{'password': '@@'} {"password" : "@@"} user_admin="@@";`,
  String.raw`{"data":"{\"password\":\"@@\"}"}`,
  "SSHPASS=@@ zkPwd=@@ sshpass -e ssh zk1 ./login --adminpass @@",
  "addauth digest alice:@@",
])("redacts %s, once", (form) => {
  const expected = form.replaceAll("@@", "REDACTED");
  expect(redact(form.replaceAll("@@", "p@ss/w0rd"))).toBe(expected);
  expect(redact(expected)).toBe(expected);
});

test.each([
  "ssl.keyStore.passwordPath=/run/p ssl.clientAuth=needed zookeeper.digest.enabled=true",
  "OLDPWD=/home/zookeeper bypass=enabled sshpass -f password.txt",
  '--credentials me.json --password "$PASSWORD"',
  "INFO [main:QuorumPeer@1234] [ProcessThread(sid:1 cport:-1)::Prep@12] - token=3",
  "docker -H ssh://me@host login --password-stdin x --secret-name zookeeper-1 http://a/?o=b@c",
  '--password=$pw --password "$(cat pw.txt)" --password=$(cat pw)',
  "lock /a/secret: not found; token=4294967301 is stale",
  "zookeeper:3.9@sha256:abc file:///a/@types/b",
  '{"data":"password=","path":"/a"}',
])("keeps %s", (text) => expect(redact(text)).toBe(text));

test("finds a given secret without its name, unless it is a plain word", () => {
  learnSecrets({ config: ['a.password=two "odd" words', "b.password=zookeeper"] });
  expect(redact('org.apache.zookeeper: two "odd" words')).toBe("org.apache.zookeeper: REDACTED");
  learnSecrets("redis://bob:Other2xyz@host");
  expect(redact("bad Other2xyz")).toBe("bad REDACTED");
  expect(redactData({ password: 1234, token: 7 })).toEqual({ password: "REDACTED", token: 7 });
});
