using System.Collections.Concurrent;

namespace Egregore.Tools.Bench.Durability;

/// <summary>
/// The baseline for <c>truth.durable</c>. One thread takes the queued calls, up to a limit, writes them in one
/// transaction, and acknowledges them once it is on disk.
/// </summary>
internal sealed class SqliteWriter : IDisposable
{
    private readonly ConcurrentQueue<Caller> _posted = new();
    private readonly AutoResetEvent _work = new(false);
    private readonly SqliteBank _bank;
    private readonly int _groupMax;
    private readonly Thread _thread;
    private volatile bool _stopping;

    /// <summary>Starts the thread.</summary>
    /// <param name="path">The database.</param>
    /// <param name="groupMax">The maximum number of calls per commit; 1 disables group commit.</param>
    public SqliteWriter(string path, int groupMax)
    {
        _bank = new SqliteBank(path);
        _groupMax = groupMax;
        _thread = new Thread(Write) { Name = "sqlite" };
        _thread.Start();
    }

    /// <summary>Transactions so far.</summary>
    public long Commits { get; private set; }

    /// <summary>Queues a deposit to the caller's account.</summary>
    public void Post(Caller caller)
    {
        _posted.Enqueue(caller);
        _work.Set();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping = true;
        _work.Set();
        _thread.Join();
        _bank.Dispose();
        _work.Dispose();
    }

    private void Write()
    {
        var group = new List<Caller>(_groupMax);
        while (!_stopping)
        {
            if (_posted.IsEmpty)
            {
                _work.WaitOne();
                continue;
            }
            _bank.Begin();
            while (group.Count < _groupMax && _posted.TryDequeue(out var caller))
            {
                _bank.Deposit(caller.Account, 1);
                group.Add(caller);
            }
            _bank.Commit();
            Commits++;
            foreach (var caller in group)
                caller.Answered();
            group.Clear();
        }
    }
}
