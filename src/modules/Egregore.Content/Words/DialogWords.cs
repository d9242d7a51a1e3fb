namespace Egregore.Content.Words;

/// <summary>
/// Lines of dialogs. Where an entry has a bar, the player says what stands before it, and hears what stands behind it.
/// </summary>
internal static class DialogWords
{
    public static readonly Lexicon Lists = new(
        """
        dialog name: A Word with {speaker}, {speaker} of {town}, {speaker} Has Time, At {speaker}'s Door, Ask {speaker}
        dialog name: An Evening in {town}, The {role} of {town}, {speaker} and the {foe}, What {speaker} Knows
        greet:
            You are early. Or late. I stopped the clock, it was making me nervous.
            Careful, the paint is wet. It has been wet since spring.
            If you bring news, sit. If you sell {goods}, stand.
            Do not mind the dog. He minds enough for both of you.
            I know every face in {town}, and yours is not on the list.
            Shut the door quickly. It smells of {foe} out there.
            There you are! No, sorry. I took you for somebody pleasant.
            Is it still raining? It is always raining when people knock.
            Good evening. Wipe your boots, please.
            Ah, a new face. Or a very dusty old one.
            You are standing in my light. No, stay, it was bad light.
            If this is about the goat, I was not there.
            Come in. Mind the step. Everybody says that, and nobody does.
            You look as if you had walked from {town2}.
            Welcome to {town}. We are glad about every guest who is not one of the {foe}.
            I was just about to close. I am always just about to close.
            Sit down. That chair is the honest one.
            Yes? Speak up, the left ear is on holiday.
            Another traveller. That makes two this year.
            Be quick, the soup is on the fire.
        again:
            Is there something else, or are you only warming your hands?
            That was a good question. Have you another?
            I have time until the soup boils.
            So. Anything else?
            What more can I do for you?
            You still look curious.
            Go on, ask. I like an audience.
            Where were we?
        warm:
            You listen well. Most people only wait.
            Come closer. The walls have neighbours.
            You are good company, you know that?
            For you I have a little more time.
            I do not tell this to everybody.
            Here, have some tea. It is mostly {herb}.
        dialog life:
            What would you do if you had money? | Leave {town}. Come back after a week. Tell everybody how it was.
            Have you ever been to {place2}? | Once. I went in with a friend and came out with a different friend.
            Are you happy here? | On market days. The rest of the week I practise.
            What is that on the wall? | My grandfather. He fought the {foe}, and then he married one.
            Have you always lived here? | I came after {disaster}, for a week. That was thirty years ago.
            Do you like it here? | My mother lived by {work}. I wanted something better, and got this.
            What do people do here? | We live by {work}, and by talking about those who do it badly.
            You look tired. | I was up all night. In {town} something always happens: {omen}, and then nobody sleeps.
            How long have you been a {role}? | Since the last {role} went to {place2} and did not come back.
            Who taught you your trade? | A {role2} from {town2}. I still hear that voice when I do it wrong.
            Is it quiet here? | It was, until the {foe} came. Now we lock the doors and call it quiet.
            Do you have family? | A brother in {town2}. He writes every year, and asks for {goods}.
        dialog secret:
            You look worried. | Would you not be? I have heard that {secret}.
            Is there a story that you never tell? | Just one, and it is short: {secret}.
            What do people whisper about? | They say that {secret}. You did not hear it from me.
            Now tell me something that others do not know. | Well. If you ask me, {secret}.
            What keeps you awake at night? | My grandmother swore that {secret}. I used to laugh about it.
            Is there anything strange near here? | I have seen it myself: {secret}. I have not gone back to check.
        bye:
            I will not keep you any longer.
            Good night, and thank you.
            Goodbye.
            I have to go.
            Thank you for your time.
            That is all. Take care.
        farewell:
            Off you go. The road does not get shorter by looking at it.
            Take an apple. Take two, they are not mine.
            Farewell. If anybody asks, we talked about the weather.
            Mind the step on the way out. It is the same one.
            Safe travels. Close the door, the wind has no manners.
            Goodbye. If you meet my brother, you have not seen me.
            Come back when you have money, or news.
            Go well. And do not feed the dog, he is lying.
            Until next time. There usually is one.
            Keep to the road, and the road will keep to you.
        rumour open:
            You did not hear this from me. You will hear it from everybody else.
            Have you come because of the thing at {place}? No? Then forget that I asked.
            Have you heard? Of course not, you have only just come.
            All of {town} is talking, and for once it is not about me.
            There is news, and I am bad at keeping it.
        rumour ask:
            Why are people whispering? | The {role2} dreamed of {place}. So did the {role3}. It was the same dream.
            Has anything happened lately? | The {foe} paid for their drinks yesterday. In advance. We are worried.
            What is the news? | Somebody has seen a {beast} near {place}. My neighbour says it bowed to him.
            What are people talking about? | The {foe} have stopped robbing people at {place}. They look frightened.
            What has happened? | Every night somebody carries {goods} to {place}, and comes back without it.
            What is new in {town}? | There was music at {place} last night, and everybody knew the words.
        rumour yes:
            Tell me where it was. | At {place}, right where you should not stand.
            I will have a look at it. | Good. Go by day, and tell me first, before you tell the {role2}.
            Somebody should go there. | I was hoping that you would say that, and that you would mean yourself.
        rumour no:
            That is only gossip. | Of course it is. Gossip is news that has not washed yet.
            I do not believe a word of it. | Neither did the {role2}, and now he sleeps with a lamp on.
            People talk a lot. | They do. But they do not usually whisper.
        rumour why:
            Does the {role2} know? | The {role2} knew before it happened, if you ask me.
            Who told you that? | A {role2} who never lies before noon.
            When does it happen? | Whenever {omen}. I mark it on the wall.
        rumour end:
            If it is true, I said so. If it is not, I was joking.
            Remember: you tell me first. I have a reputation to think of.
            Take a lamp with you to {place}. And somebody who runs slower than you.
        trade open:
            Look around. What you break, you have always wanted.
            I was a {role2} once. Selling is the same work, but indoors.
            You have the look of somebody who needs {goods}.
            Everything here is for sale, apart from the cat.
            My prices are fair. Ask anybody whom I pay.
        trade ask:
            What is in the box? | A {beast}'s tooth. Or a doorstop. The price is the same.
            Do you have something against the {foe}? | Pepper, a whistle, and good shoes. In that order.
            What do you sell? | The best {goods} in {town}. It came past the {foe} in a coffin, but it is fresh.
            Show me something good. | This comes from {place}. I cannot say what it does, so it is cheap.
            Do you have anything special? | A lantern of {stuff}. It belonged to a {role2}, who no longer needs light.
            What is cheap today? | Boots. One pair, nearly the same size. And {goods}, if you carry it yourself.
        trade yes:
            Good. Here is the money. | Real coins! I had almost forgotten the sound.
            I will take it. | A pleasure. You cannot bring it back, but you may come and complain.
            Agreed, if you wrap it up. | I will use yesterday's news. You get that free.
        trade no:
            I will think about it. | Do. Thinking is the only thing here that I do not charge for.
            That is too much. | It is. I was going to come down, but you have to sigh first.
            I only wanted to look. | Looking is free until sunset.
        trade why:
            Is it really from {place}? | The dust is. The rest is from my cousin.
            Why is it so cheap? | Because {omen} whenever I put it in the window. I am sure it is nothing.
            Where did you get it? | From a man who was in a hurry. He said that somebody would come for it.
        trade end:
            Come again. Bring friends, or enemies with money.
            Enjoy it. And if it starts to hum, put it outside.
            A wise purchase. Do not show it to the {foe}.
        request open:
            Can you read, run and keep a secret? Two of them will do.
            You are the first today who did not look away in time.
            You have strong arms and nothing to do. I can tell.
            I need help, and I am too proud to ask twice.
            I would go myself, but look at my knee.
        request ask:
            Who is in danger? | My {role2}. Well, everybody's. The fool has gone to {place} to prove a point.
            What has been lost? | A box, so big, at {place}. If it rattles, good. If it talks, put it down.
            What do you need? | My {role2} friend went to {place} for {herb}, and has been gone since yesterday.
            How can I help? | Somebody has to carry a letter to {town2}. The {foe} read everything that I send.
            What is the trouble? | The {foe} have taken my best kettle. It is not about the money, it is the kettle.
            What is wrong? | I left my spectacles at {place}, when I ran. I would like to see what I ran from.
        request yes:
            I will leave at once. | Eat first. Nobody was ever saved by a hungry person.
            I will do it. | You will? I had prepared a longer speech. Thank you.
            Consider it done. | I consider it begun. But I am grateful.
        request no:
            It sounds like a trap. | It is one. I was hoping that you would be better at traps than I am.
            I have no time. | Nobody has. It used to grow on trees, my father said.
            Ask somebody else. | I did. They told me to ask you.
        request why:
            Why do you not go yourself? | I did. Look at my hat. That was a whole hat.
            What do you pay? | Twenty coins, a warm meal and my good opinion. The meal is the best part.
            Is it dangerous? | Not if you come back. Take {goods} with you, they like that.
        request end:
            I will tell everybody that you were brave. Try to make it true.
            Hurry, but do not fall. I cannot afford two worries.
            I will leave a lamp in the window for you.
        warning open:
            Tell me that you locked the gate behind you.
            You came past {place}? Alone? Sit down, let me look at you.
            Stop. You are not going to {place}, are you?
            You should not be out at this hour.
            Before you go on, listen to me for once. Everybody else has stopped.
        warning ask:
            What are you afraid of? | The {beast}. People say that it only eats liars, but who wants to find out?
            What is that noise? | That is {place}. It does that before the {foe} come, or after. I forget.
            What is wrong? | There is a {beast} at {place}. It has learned to knock.
            What should I know? | When {omen}, go indoors. Any doors. Ask later whose they are.
            Is the road safe? | The {foe} wait at {place}. They say please, which makes it worse.
            Why is everybody indoors? | Because {omen}. The last time, it was followed by {disaster}.
        warning yes:
            Then I will stay until morning. | Wise. There is a blanket. The blanket has a name, do not ask.
            I will be careful. | That is what the last one said, but you look as if you could spell it.
            Thank you. I will go around. | Good. The long way has a better view, and you will live to describe it.
        warning no:
            I have heard worse. | So had we.
            I am not afraid. | Then take my spare fear along. It has kept me alive for sixty years.
            I can look after myself. | I am sure. Write your name on this list, in case we need it.
        warning why:
            How do you know? | Because {omen}, and because my knee hurts. They have never both been wrong.
            Has somebody seen it? | The {role2} has. Ask about it, and watch the hands.
            Why does nobody do anything? | We held a meeting. We will hold another one when the first ones return.
        warning end:
            Keep your lamp low and your voice lower.
            Walk in the middle of the road, and do not answer if it calls your name.
            If you hear singing, it is already too late to hum along.
        directions open:
            Everybody who is lost ends up here. I sell maps, but they do not help.
            You are the third one today to ask. I sent the other two in different directions, to be fair.
            You are lost. Do not worry, it happens to people who live here.
            You have the map upside down. It is better that way, to be honest.
            If you are looking for the inn, this is not it. It used to be.
        directions ask:
            Am I on the right road? | To {town2}? Yes, but you are facing the wrong way. It is a common mistake.
            How do people find {place}? | By accident, mostly. Walk until {omen}, and then turn back a little.
            How do I get to {place}? | Left at the {role2}'s house, then downhill until you regret it, then left again.
            Where does this road go? | To {place}, and from there to {town2}, if {place} lets you through.
            Is there a shorter way to {town2}? | Yes, past {place}. It is shorter because people run.
            Where can I sleep? | In {town2}, if you leave now. At {place}, if you leave later, but not for long.
        directions yes:
            I will remember that. | They all say so. I will put a lamp in the window anyway.
            Thank you, I think I have it. | Say it back to me. No? Then just follow the smell of {goods}.
            That sounds easy. | It does sound easy. That is the best thing about it.
        directions no:
            That cannot be right. | It was right before they moved the bridge.
            I will ask somebody else. | Ask the {role2}. You will get a different answer, and a longer one.
            I would rather stay here. | Then hold this wool.
        directions why:
            Why is there no sign? | There was one. The {foe} took it, and now they are lost as well.
            How far is it? | An hour on foot. Two if you stop to look, and you should not stop to look.
            Are there any dangers? | Only the {foe}, and the bridge, and the {foe} under the bridge.
        directions end:
            Wave when you reach the hill. If you wave twice, I will come and fetch you.
            If you pass the same tree three times, greet it. It is only polite.
            Remember, left. The other left if it is dark.
        riddle open:
            I let everybody pass who can make me think. It has been a slow year.
            Stop. One question, no money, no blood. I am old-fashioned.
            Nobody passes without answering a question. It is my only pleasure.
            I have a riddle, and nobody in {town} is left who has not heard it.
            You look clever. Let us find out.
        riddle ask:
            Go ahead. | The more there is of me, the less you see. What am I?
            A riddle? Very well. | I have teeth, but I never bite, and I live on heads. What am I?
            I am listening. | I am lighter than a feather, but nobody can hold me for long. What am I?
            Let me hear it. | I have a neck and no head, and I wear a cap. What am I?
            I am good at riddles. | The more of them you take, the more you leave behind. What are they?
            Ask your question. | I speak every language, but only after you. Who am I?
            Very well. | I am always coming, but I never arrive. What am I?
        riddle yes:
            Easy. My little sister knows that one. | Then send her next time. You may pass in her name.
            I know! But I will not say it aloud. | Ha! That is what I would say if I knew it. I will count it.
            Write this down, and read it later. | Let me see. Oh. Oh, that is better than the real answer.
        riddle no:
            Is it an egg? | It is never an egg. People always say egg.
            I give up. | So did the {role2}, and he has been sitting at {place} ever since, thinking.
            I hate riddles. | That is not the answer, although it was close.
        riddle why:
            Is it something to eat? | Only once.
            Give me a hint. | You have one at home. Or you had one yesterday. Now I have said too much.
            What do I win? | Respect. And {goods}, if any is left.
        riddle end:
            Good. Now I have to think of a new one, and that took me a winter the last time.
            Go on, you have earned it. Tell nobody the answer, I only have this one riddle.
            You may pass. You could have passed anyway, but now it means something.
        """
    );
}
