using System.Runtime.InteropServices;
using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A session as the journal knows it: its peer, its last request number, and its last answers.</summary>
internal sealed class SessionState(ulong id, PeerId peer)
{
    /// <summary>Beyond this total, the oldest large return values are forgotten.</summary>
    private const int LargeBytesMax = 2 * WorldLimits.ValueBytesMax;

    private readonly List<Answer> _answers = [];
    private int _first;

    public ulong Id { get; } = id;

    public PeerId Peer { get; } = peer;

    public Replication.Viewer Viewer { get; } = new(id, peer);

    /// <summary>The highest request number accepted.</summary>
    public uint Request { get; set; }

    /// <summary>The world time at which it lost its connection; null while it is connected.</summary>
    public long? DisconnectedMs { get; set; }

    /// <summary>Whether its end is being written to the journal.</summary>
    public bool Ending { get; set; }

    /// <summary>
    /// The request for which its player was redirected here from another zone, or 0. That request is not redirected
    /// again.
    /// </summary>
    public uint RedirectedBy { get; set; }

    /// <summary>Whether it has ended permanently. It stays true while a failed write of its end is retried.</summary>
    public bool HasEnded { get; set; }

    /// <summary>The world time at which its player arrived from another zone; null if it joined here.</summary>
    public long? ArrivedMs { get; set; }

    /// <summary>Limits its calls to one step budget per second. A host sets its key's, which outlives it.</summary>
    public StepThrottle Throttle { get; set; } = new();

    private int AnswerCount => _answers.Count - _first;

    /// <summary>
    /// Records that its player has arrived from another zone, so this transaction has the rows of all answered calls.
    /// </summary>
    public void MarkArrived(ulong transaction, long nowMs)
    {
        ArrivedMs = DisconnectedMs = nowMs;
        for (var i = _first; i < _answers.Count; i++)
        {
            _answers[i] = _answers[i] with { Transaction = _answers[i].Transaction == 0 ? 0 : transaction };
        }
    }

    /// <summary>Writes what the journal stores of the session.</summary>
    public void Write(PartWriter part)
    {
        part.UInt64(Id);
        part.UInt64(Peer.High);
        part.UInt64(Peer.Low);
        part.UInt32(Request);
        part.UInt32((uint)AnswerCount);
        foreach (var answer in CollectionsMarshal.AsSpan(_answers)[_first..])
        {
            part.UInt32(answer.Request);
            part.UInt64(answer.Transaction);
            part.UInt16((int)answer.Code);
            part.Text(answer.Text.Length > 200 ? answer.Text[..200] : answer.Text);
        }
    }

    /// <summary>Reads a session. The result is meaningless if the reader has failed.</summary>
    public static SessionState Read(ref PartReader part)
    {
        var id = part.UInt64();
        var peer = new PeerId(part.UInt64(), part.UInt64());
        var session = new SessionState(id, peer) { Request = part.UInt32() };
        var answers = part.UInt32();
        for (uint i = 0; i < answers && !part.Failed; i++)
        {
            session.Remember(new Answer(part.UInt32(), part.UInt64(), (RefusalCode)part.UInt16(), part.Text(), true));
        }
        return session;
    }

    public Answer? Find(uint request) => IndexOf(request) is >= 0 and var index ? _answers[index] : null;

    public void Remember(in Answer answer)
    {
        _answers.Add(answer);
        for (int i = _answers.Count - 1, bytes = 0; answer.IsLarge && i >= _first; i--)
        {
            if (_answers[i].IsLarge && (bytes += _answers[i].Value.Length) > LargeBytesMax)
                _answers[i] = _answers[i] with { Value = default };
        }
        if (AnswerCount > WorldLimits.AnswersMax)
        {
            // Releases its return value.
            _answers[_first++] = default;
        }
        if (_first >= WorldLimits.AnswersMax)
        {
            _answers.RemoveRange(0, _first);
            _first = 0;
        }
    }

    public void MarkGiven(uint request)
    {
        if (IndexOf(request) is >= 0 and var index)
            _answers[index] = _answers[index] with { IsGiven = true };
    }

    /// <summary>Replaces an answer whose transaction is undone.</summary>
    public void Revise(in Answer answer)
    {
        if (IndexOf(answer.Request) is >= 0 and var index)
            _answers[index] = answer;
    }

    private int IndexOf(uint request)
    {
        var index = _answers.Count - 1;
        while (index >= _first && _answers[index].Request != request)
            index--;
        return index >= _first ? index : -1;
    }
}

/// <summary>The answer to a request.</summary>
internal readonly record struct Answer(uint Request, ulong Transaction, RefusalCode Code, string Text, bool IsGiven)
{
    /// <summary>The reducer's return value. It stays in memory: journals, snapshots and handoffs omit it.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    public bool IsLarge => Value.Length > WorldLimits.ArgumentBytesMax;
}

/// <summary>An answer that waits for its group, or a lifecycle step that is reverted if its group fails.</summary>
internal readonly record struct PendingAnswer(SessionState Session, Journal.RecordKind Kind, Answer Answer = default);
