import java.lang.reflect.Field;
import org.apache.zookeeper.*;

/** Prints the numbers of the protocol, as "table name number". */
public class Codes {
  public static void main(String[] arguments) throws Exception {
    for (Field field : ZooDefs.OpCode.class.getFields()) print("op", field.getName(), field.getInt(null));
    for (KeeperException.Code each : KeeperException.Code.values()) print("error", each, each.intValue());
    for (CreateMode each : CreateMode.values()) print("mode", each, each.toFlag());
    for (AddWatchMode each : AddWatchMode.values()) print("watch", each, each.getMode());
    for (Watcher.WatcherType each : Watcher.WatcherType.values()) print("kind", each, each.getIntValue());
    for (Watcher.Event.EventType each : Watcher.Event.EventType.values()) print("event", each, each.getIntValue());
    for (Watcher.Event.KeeperState each : Watcher.Event.KeeperState.values()) print("state", each, each.getIntValue());
  }

  static void print(String table, Object name, int number) {
    System.out.println(table + " " + name + " " + number);
  }
}
