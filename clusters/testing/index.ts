export { dockerForTests } from "./docker.ts";
export { stat } from "./disk-contents.ts";
export { resolveClassPath } from "../docker/images/class-path.ts";
export { engineWithout } from "./limited-engine.ts";
export { classOf } from "../bytecode/testing/classes.ts";
export { copyJarsOfImage } from "./image-jars.ts";
export { asUser, stranger } from "./other-user.ts";
