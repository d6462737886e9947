import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.Exit;

/** Runs Kafka's tools in one JVM. An input line holds a class and its arguments, separated by tabs. Its output ends with "exit CODE". */
public class ToolShell {
  static int exitCode;

  public static void main(String[] unused) throws Exception {
    Exit.setExitProcedure((code, message) -> exitCode = Math.max(exitCode, code));
    System.setErr(System.out);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; exitCode = 0) {
      String[] words = line.split("\t");
      Object arguments = Arrays.copyOfRange(words, 1, words.length);
      try {
        Class.forName(words[0]).getMethod("main", String[].class).invoke(null, arguments);
      } catch (InvocationTargetException failure) {
        System.out.println(failure.getCause());
        exitCode = 1;
      }
      System.out.println("\nexit " + exitCode);
    }
  }
}
