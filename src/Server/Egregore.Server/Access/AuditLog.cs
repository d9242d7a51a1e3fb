using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Server.Access;

/// <summary>One line of the audit log.</summary>
/// <param name="At">The time of the request.</param>
/// <param name="Who">The API key's name; null for a request without a key.</param>
/// <param name="From">The address.</param>
/// <param name="What">The requested operation.</param>
/// <param name="Allowed">Whether the request was allowed.</param>
internal sealed record AuditEntry(DateTimeOffset At, string? Who, string From, string What, bool Allowed);

/// <summary>
/// Records each use of an API key in <c>audit.jsonl</c> in the data folder. A repeated line is written once a minute. A
/// full file replaces <c>audit.1.jsonl</c>. Thread-safe.
/// </summary>
internal sealed partial class AuditLog(ServerOptions options, TimeProvider time, ILogger<AuditLog> log)
{
    private const long FileBytesMax = 8 << 20;
    private const int KnownMax = 1_024;

    // At this rate, unauthenticated requests need a month to rotate other entries out of the files.
    private const int AnonymousPerMinuteMax = 2;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    private readonly Lock _lock = new();
    private readonly HashSet<AuditEntry> _thisMinute = [];
    private long _minute;
    private int _anonymousCount;

    private string FilePath => Path.Combine(options.DataFolder, "audit.jsonl");

    private string FilePathBefore => Path.Combine(options.DataFolder, "audit.1.jsonl");

    /// <summary>Writes an entry, unless an identical one was written recently.</summary>
    public void Record(string? caller, string from, string action, bool isAllowed)
    {
        var entry = new AuditEntry(default, caller, from, action, isAllowed);
        lock (_lock)
        {
            var now = time.GetUtcNow();
            var minute = now.ToUnixTimeSeconds() / 60;
            if (minute != _minute || _thisMinute.Count == KnownMax)
            {
                _thisMinute.Clear();
                _anonymousCount = minute == _minute ? _anonymousCount : 0;
                _minute = minute;
            }

            if (!_thisMinute.Add(entry) || (caller is null && ++_anonymousCount > AnonymousPerMinuteMax))
                return;
            try
            {
                if (new FileInfo(FilePath) is { Exists: true, Length: > FileBytesMax })
                    File.Move(FilePath, FilePathBefore, overwrite: true);
                File.AppendAllText(FilePath, JsonSerializer.Serialize(entry with { At = now }, Json) + "\n");
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogMissed(log, entry.ToString(), e.Message);
            }
        }
    }

    /// <summary>The newest lines, in chronological order.</summary>
    public string[] Newest(int count)
    {
        lock (_lock)
        {
            return
            [
                .. new[] { FilePathBefore, FilePath }.Where(File.Exists).SelectMany(File.ReadLines).TakeLast(count),
            ];
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "cannot write to the audit log: {Entry}: {Why}")]
    private static partial void LogMissed(ILogger log, string entry, string why);
}
