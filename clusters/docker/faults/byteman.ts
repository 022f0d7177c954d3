import { bytemanInServer } from "../images/byteman.ts";

/** Where a server's container has its Byteman rules. */
export const bytemanRulesFile = "opt/zabcheck/rules.btm";

/** On this port of its container's loopback, the agent says what has become of each rule. */
export const bytemanPort = 6301;

/** The option with which a server's JVM loads the rules. */
export const bytemanFlag: string = `-javaagent:/${bytemanInServer}=script:/${bytemanRulesFile},listener:true,address:127.0.0.1,port:${bytemanPort}`;

/** Lets rules change the classes of Java's own library. */
export const bytemanBootFlag: string = `-Xbootclasspath/a:/${bytemanInServer}`;
