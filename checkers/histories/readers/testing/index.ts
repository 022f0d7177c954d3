export { JepsenMapsReader } from "../jepsen-maps.ts";
